package dev.topoxy.filters.topology;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * A SHA-256 digest of a sequence of values. Strings are prefixed with their length, so that sequences are unambiguous.
 */
public final class Digest {

    private final MessageDigest sha256;
    private final ByteBuffer intBytes = ByteBuffer.allocate(Integer.BYTES);

    public Digest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    public Digest add(int value) {
        sha256.update(intBytes.putInt(0, value).array());
        return this;
    }

    public Digest add(String text) {
        return add(text.getBytes(StandardCharsets.UTF_8));
    }

    public Digest add(byte[] bytes) {
        add(bytes.length);
        sha256.update(bytes);
        return this;
    }

    /** Adds a set of strings, ignoring order and duplicates. */
    public Digest addDistinct(Collection<String> texts) {
        Collection<String> distinct = texts instanceof Set ? texts : new HashSet<>(texts);
        String[] sorted = distinct.toArray(String[]::new);
        Arrays.sort(sorted);
        add(sorted.length);
        for (String text : sorted) {
            add(text);
        }
        return this;
    }

    public byte[] finish() {
        return sha256.digest();
    }

    /**
     * Returns the first 16 bytes as a UUID of version 8. The first bit is always 0, so that the id never starts with
     * '-', which command lines would treat as an option. The version bits avoid collisions with Kafka's reserved ids,
     * which consist almost entirely of zeros.
     */
    public Uuid finishAsUuid() {
        ByteBuffer bits = ByteBuffer.wrap(finish());
        long high = (bits.getLong() & 0x7fffffff_ffff0fffL) | 0x8000L;
        long low = (bits.getLong() & 0x3fffffff_ffffffffL) | 0x80000000_00000000L;
        return new Uuid(high, low);
    }
}
