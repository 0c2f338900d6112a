package io.github.rollcall.tool;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Digests in hexadecimal. */
public final class Digests {
    private Digests() {}

    /** The whole digest. @param algorithm one that every Java has, such as {@code SHA-256} */
    public static String hex(String algorithm, byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A short name for a text that may hold secrets, the same on every host and in every version: the first digits of its SHA-256. */
    public static String of(String text, int digits) {
        return hex("SHA-256", text.getBytes(StandardCharsets.UTF_8)).substring(0, digits);
    }
}
