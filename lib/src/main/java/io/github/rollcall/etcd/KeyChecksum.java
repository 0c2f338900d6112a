package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A checksum of the keys in a range and of their modification revisions. It is the sum of one hash per key, so a watcher can keep
 * its own sum up to date, event by event, and compare the two.
 *
 * @param etcd the cluster and the revision at which the keys were read
 * @param sum the sum of {@link #hash} over all keys
 */
@NullMarked
record KeyChecksum(EtcdState etcd, long sum) {
    private static final int PAGE = 25_000;
    /** etcd scans all remaining keys for every page, so a large range gets larger pages instead of more pages. */
    private static final int PAGES = 10;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private static final MethodDescriptor<RangeRequest, Page> RANGE = KVGrpc.getRangeMethod().toBuilder(
                    KVGrpc.getRangeMethod().getRequestMarshaller(), new PageReader())
            .build();

    /**
     * Reads all keys of a range at one revision. No object is created per key.
     *
     * @throws RollcallException if etcd cannot be read, or if another cluster responds to a later page
     */
    static KeyChecksum read(EtcdConnection etcd, ByteString first, ByteString end) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(end)
                .setKeysOnly(true)
                .setLimit(PAGE);
        Page page = etcd.ask(RANGE, request.build());
        ResponseHeader header = page.header;
        long sum = page.sum;
        request.setRevision(header.getRevision()).setLimit(Math.max(PAGE, page.total / PAGES));
        while (page.hasMore) {
            page = etcd.ask(RANGE, request.setKey(page.nextKey()).build());
            if (page.header.getClusterId() != header.getClusterId()) {
                throw new RollcallException(ExitCode.TEMPORARY, "etcd's cluster id changed while its keys were read");
            }
            sum += page.sum;
        }
        String cluster = Long.toUnsignedString(header.getClusterId());
        return new KeyChecksum(new EtcdState(cluster, header.getRevision(), Instant.now()), sum);
    }

    /** Returns the hash of a key whose characters are its bytes. */
    static long hash(String key, long revision) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * FNV_PRIME;
        }
        return mix(mix(hash) + revision);
    }

    private static long hash(byte[] key, int length, long revision) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ (key[i] & 0xff)) * FNV_PRIME;
        }
        return mix(mix(hash) + revision);
    }

    /** Spreads every input bit over the result, so that the differences of two keys do not cancel out in the sum. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /** Accumulates one {@link RangeResponse} while it is parsed. */
    private static final class Page {
        private ResponseHeader header = ResponseHeader.getDefaultInstance();
        private boolean hasMore;
        private long total;
        private long sum;
        private byte[] lastKey = new byte[256];
        private int lastKeyLength;

        void read(CodedInputStream in) throws IOException {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case RangeResponse.HEADER_FIELD_NUMBER -> header = ResponseHeader.parseFrom(in.readBytes());
                    case RangeResponse.KVS_FIELD_NUMBER -> readKey(in);
                    case RangeResponse.MORE_FIELD_NUMBER -> hasMore = in.readBool();
                    case RangeResponse.COUNT_FIELD_NUMBER -> total = in.readInt64();
                    default -> in.skipField(tag);
                }
            }
        }

        private void readKey(CodedInputStream in) throws IOException {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            long revision = 0;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case KeyValue.KEY_FIELD_NUMBER -> readName(in);
                    case KeyValue.MOD_REVISION_FIELD_NUMBER -> revision = in.readInt64();
                    default -> in.skipField(tag);
                }
            }
            in.popLimit(outerLimit);
            sum += hash(lastKey, lastKeyLength, revision);
        }

        private void readName(CodedInputStream in) throws IOException {
            int length = in.readRawVarint32();
            // The buffer grows with the bytes that arrive, because a garbled response can state any length.
            for (lastKeyLength = 0; lastKeyLength < length; lastKeyLength++) {
                if (lastKeyLength == lastKey.length) {
                    lastKey = Arrays.copyOf(lastKey, 2 * lastKey.length);
                }
                lastKey[lastKeyLength] = in.readRawByte();
            }
        }

        ByteString nextKey() {
            return ByteString.copyFrom(lastKey, 0, lastKeyLength).concat(ByteString.copyFrom(new byte[1]));
        }
    }

    private static final class PageReader implements MethodDescriptor.Marshaller<Page> {
        @Override
        public InputStream stream(Page page) {
            throw new UnsupportedOperationException("a client sends no responses");
        }

        @Override
        public Page parse(InputStream response) {
            Page page = new Page();
            try {
                page.read(CodedInputStream.newInstance(response));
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
