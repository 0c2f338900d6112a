package io.github.rollcall.etcd;

import io.etcd.jetcd.options.GetOption;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds single keys by their order, so that a caller can list folders without reading their content. It is thread-safe. */
@NullMarked
public final class KeyCursor {
    private final EtcdConnection etcd;

    /** Creates a cursor that makes no request yet. */
    public KeyCursor(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    /**
     * Returns the first key that is not less than {@code from} and is less than {@code end}.
     *
     * @throws io.github.rollcall.tool.RollcallException if etcd cannot be read, or does not allow reading the whole range
     */
    public Optional<String> first(String from, String end) {
        GetOption option = GetOption.builder()
                .withRange(EtcdConnection.bytes(end))
                .withKeysOnly(true)
                .withLimit(1)
                .build();
        return etcd.ask(client -> client.getKVClient().get(EtcdConnection.bytes(from), option)).getKvs().stream()
                .findFirst()
                .map(found -> found.getKey().toString(StandardCharsets.UTF_8));
    }
}
