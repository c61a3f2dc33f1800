package dev.topoxy.core.limit;

/** Estimates the size of objects on the heap. */
public final class HeapSize {

    /** Size of a String object, and of the header and padding of its array. */
    private static final int BYTES_PER_STRING = 48;

    private static final char LAST_LATIN1 = 0xFF;

    private HeapSize() {}

    /** Returns the size of a string in bytes: one for each character if all of them are Latin-1, otherwise two. */
    public static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LAST_LATIN1) {
                return BYTES_PER_STRING + 2L * text.length();
            }
        }
        return (long) BYTES_PER_STRING + text.length();
    }
}
