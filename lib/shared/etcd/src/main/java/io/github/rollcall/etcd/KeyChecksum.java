package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A checksum of the keys in a range and of their modification revisions. It is the sum of one hash per key, so a watcher can keep
 * its own sum up to date, event by event, and compare the two.
 *
 * @param etcd the cluster and the revision at which the keys were read
 * @param sum the sum of {@link #hash} over all keys
 * @param term the Raft term of the response
 */
@NullMarked
record KeyChecksum(EtcdState etcd, long sum, long term) {
    private static final int PAGE = 25_000;
    /** etcd scans all remaining keys for every page, so a large range gets larger pages instead of more pages. */
    private static final int PAGES = 10;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /**
     * Reads all keys of a range at one revision. No object is created per key.
     *
     * @throws RollcallException if etcd cannot be read, or if another cluster responds to a later page
     */
    static KeyChecksum read(EtcdConnection etcd, ByteString first, ByteString end) {
        RangeRequest.Builder request = KeyPage.request(first, end, PAGE);
        KeyPage<Sum> page = KeyPage.read(etcd, request.build(), Sum::new);
        ResponseHeader header = page.header();
        long sum = page.keys().value;
        request.setRevision(header.getRevision()).setLimit(Math.max(PAGE, page.total() / PAGES));
        while (page.hasMore()) {
            page = KeyPage.read(etcd, request.setKey(page.nextKey()).build(), Sum::new);
            if (page.header().getClusterId() != header.getClusterId()) {
                throw new RollcallException(ExitCode.TEMPORARY, "etcd's cluster id changed while its keys were read");
            }
            sum += page.keys().value;
        }
        String cluster = Long.toUnsignedString(header.getClusterId());
        return new KeyChecksum(new EtcdState(cluster, header.getRevision(), Instant.now()), sum, header.getRaftTerm());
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

    private static final class Sum implements KeyPage.Collector {
        private long value;

        @Override
        public void add(byte[] key, int length, long revision, long lease) {
            value += hash(key, length, revision);
        }
    }
}
