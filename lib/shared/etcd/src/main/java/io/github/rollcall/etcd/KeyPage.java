package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * One {@link RangeResponse}, whose keys go to a collector while it is parsed. jetcd would create several objects for each key.
 *
 * @param <C> the type of the collector
 */
@NullMarked
final class KeyPage<C extends KeyPage.Collector> {
    /** Receives the keys of one response. */
    interface Collector {
        /**
         * Receives one key.
         *
         * @param key a buffer that starts with the key, and is valid only during the call
         * @param lease the ID of the key's lease, or 0
         */
        void add(byte[] key, int length, long revision, long lease);
    }

    private final C keys;
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private boolean hasMore;
    private long total;
    private byte[] lastKey = new byte[256];
    private int lastKeyLength;

    private KeyPage(C keys) {
        this.keys = keys;
    }

    /** Returns the request for the first page of a range, without values. */
    static RangeRequest.Builder request(ByteString first, ByteString end, long limit) {
        return RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(end)
                .setKeysOnly(true)
                .setLimit(limit);
    }

    /** Reads a page. Each response gets a new collector, so a failed attempt leaves no keys in the result. */
    static <C extends Collector> KeyPage<C> read(EtcdConnection etcd, RangeRequest request, Supplier<C> collectors) {
        MethodDescriptor<RangeRequest, RangeResponse> range = KVGrpc.getRangeMethod();
        return etcd.ask(
                range.toBuilder(range.getRequestMarshaller(), new Reader<>(collectors))
                        .build(),
                request);
    }

    C keys() {
        return keys;
    }

    ResponseHeader header() {
        return header;
    }

    boolean hasMore() {
        return hasMore;
    }

    /** Returns the number of keys in this page and in all later ones. */
    long total() {
        return total;
    }

    /** Returns the key at which the next page starts. */
    ByteString nextKey() {
        return ByteString.copyFrom(lastKey, 0, lastKeyLength).concat(ByteString.copyFrom(new byte[1]));
    }

    private void parse(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case RangeResponse.HEADER_FIELD_NUMBER ->
                    header = header.toBuilder().mergeFrom(in.readBytes()).build();
                case RangeResponse.KVS_FIELD_NUMBER -> parseKey(in);
                case RangeResponse.MORE_FIELD_NUMBER -> hasMore = in.readBool();
                case RangeResponse.COUNT_FIELD_NUMBER -> total = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        if (hasMore && lastKeyLength == 0) {
            throw new IOException("a page without keys is not the last one");
        }
    }

    private void parseKey(CodedInputStream in) throws IOException {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        long revision = 0;
        long lease = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case KeyValue.KEY_FIELD_NUMBER -> parseName(in);
                case KeyValue.MOD_REVISION_FIELD_NUMBER -> revision = in.readInt64();
                case KeyValue.LEASE_FIELD_NUMBER -> lease = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        if (in.getBytesUntilLimit() > 0) {
            throw new IOException("the response ends inside a key");
        }
        in.popLimit(outerLimit);
        keys.add(lastKey, lastKeyLength, revision, lease);
    }

    private void parseName(CodedInputStream in) throws IOException {
        int length = in.readRawVarint32();
        // The buffer grows with the bytes that arrive, because a garbled response can state any length.
        for (lastKeyLength = 0; lastKeyLength < length; lastKeyLength++) {
            if (lastKeyLength == lastKey.length) {
                lastKey = Arrays.copyOf(lastKey, 2 * lastKey.length);
            }
            lastKey[lastKeyLength] = in.readRawByte();
        }
    }

    /** Parses responses for gRPC. */
    record Reader<C extends Collector>(Supplier<C> collectors) implements MethodDescriptor.Marshaller<KeyPage<C>> {
        @Override
        public InputStream stream(KeyPage<C> page) {
            throw new UnsupportedOperationException("a client sends no responses");
        }

        @Override
        public KeyPage<C> parse(InputStream response) {
            KeyPage<C> page = new KeyPage<>(collectors.get());
            try {
                page.parse(CodedInputStream.newInstance(response));
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("Invalid protobuf byte sequence")
                        .withCause(e)
                        .asRuntimeException();
            }
            return page;
        }
    }
}
