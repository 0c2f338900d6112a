package io.github.rollcall.clustercron.history;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Converts the records that clustercron keeps in a store to and from JSON. Unknown fields are ignored. Times are in ISO 8601. */
@NullMarked
public final class StoredJson {
    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapter(Instant.class, new InstantAdapter().nullSafe())
            .create();

    private StoredJson() {}

    public static String write(Record value) {
        return GSON.toJson(value);
    }

    /**
     * Parses a stored value.
     *
     * @param place names the key and the store in an error
     * @throws RollcallException with {@link ExitCode#DATA} if the value is not such a record
     */
    public static <T extends Record> T read(String place, String value, Class<T> type) {
        try {
            return Objects.requireNonNull(GSON.fromJson(value, type));
        } catch (RuntimeException e) {
            throw new RollcallException(ExitCode.DATA, "the value of " + place + " is malformed", e);
        }
    }

    /** Parses a stored value, or returns empty if the value is not such a record. */
    public static <T extends Record> Optional<T> tryRead(String value, Class<T> type) {
        try {
            return Optional.of(read("a record", value, type));
        } catch (RollcallException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the current time with the precision that is stored. */
    public static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }

    private static final class InstantAdapter extends TypeAdapter<Instant> {
        @Override
        public void write(JsonWriter out, Instant time) throws IOException {
            out.value(time.toString());
        }

        @Override
        public Instant read(JsonReader in) throws IOException {
            // This rejects times that are too distant to calculate with.
            return Instant.ofEpochMilli(Instant.parse(in.nextString()).toEpochMilli());
        }
    }
}
