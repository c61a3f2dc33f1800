package dev.topoxy.core.log;

import org.jspecify.annotations.Nullable;

/** Escapes untrusted text, so that it cannot forge log lines or control a terminal. */
public final class LogText {

    private static final int MAX_NAME_CHARS = 256;

    private LogText() {}

    /** Replaces control characters, line separators and text direction overrides with escapes like {@code \n}. */
    public static String escape(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // Every surrogate looks unsafe here, although only unpaired surrogates are. escapeFrom tells them apart.
            if (isUnsafe(c)) {
                return escapeFrom(i, text);
            }
        }
        return text;
    }

    private static String escapeFrom(int start, String text) {
        StringBuilder out = new StringBuilder(text.length() + 16).append(text, 0, start);
        int c;
        for (int i = start; i < text.length(); i += Character.charCount(c)) {
            c = text.codePointAt(i);
            if (!isUnsafe(c)) {
                out.appendCodePoint(c);
                continue;
            }
            switch (c) {
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(String.format("\\u%04x", c));
            }
        }
        return out.toString();
    }

    /** Escapes a name and truncates it to 256 characters. */
    public static String escapeName(String name) {
        return name.length() <= MAX_NAME_CHARS ? escape(name) : escape(name.substring(0, MAX_NAME_CHARS)) + "...";
    }

    /** Like {@link #escapeName}, but returns the name in single quotes and escapes quotes and backslashes in it. */
    public static String quoted(@Nullable String name) {
        if (name == null) {
            return "null";
        }
        boolean truncated = name.length() > MAX_NAME_CHARS;
        String start = truncated ? name.substring(0, MAX_NAME_CHARS) : name;
        return "'" + escape(start.replace("\\", "\\\\").replace("'", "\\'")) + (truncated ? "...'" : "'");
    }

    /**
     * Returns the innermost cause of a failure in single quotes. The outer exceptions may not describe the failure. For
     * instance, OpenSSL reports all rejected certificates with the same message.
     */
    public static String quotedCause(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return quoted(cause.toString());
    }

    /** Returns whether a code point is invisible, ends a line, or changes how other text is displayed. */
    public static boolean isUnsafe(int c) {
        if (c >= ' ' && c < 0x7f) {
            return false;
        }
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }
}
