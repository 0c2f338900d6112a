package io.github.rollcall.tool.internal;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** Makes JSON safe to print on a terminal. Stored JSON does not use this class. */
@NullMarked
public final class PrintableJson {
    private static final int DELETE = 0x7F;

    private PrintableJson() {}

    /** Returns the value as indented and escaped text that ends with a line break. Fields that are null are included. */
    public static String withNulls(JsonElement value) {
        GsonBuilder json =
                new GsonBuilder().serializeNulls().disableHtmlEscaping().setPrettyPrinting();
        return PrintableJson.escape(json.create().toJson(value)) + "\n";
    }

    /**
     * Escapes DEL, the C1 controls and the format characters, such as the bidirectional controls. Gson leaves them unescaped, and
     * terminals act on them. In JSON they can occur only within strings, so the layout and the values remain the same.
     */
    public static String escape(String json) {
        StringBuilder text = new StringBuilder(json.length());
        json.codePoints().forEach(c -> {
            if (c >= DELETE && (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)) {
                for (char unit : Character.toChars(c)) {
                    text.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            } else {
                text.appendCodePoint(c);
            }
        });
        return text.toString();
    }
}
