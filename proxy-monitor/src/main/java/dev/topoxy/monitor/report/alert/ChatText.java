package dev.topoxy.monitor.report.alert;

import dev.topoxy.core.log.LogText;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Escapes untrusted text for Slack and Mattermost, so that it mentions nobody and contains no link. Slack reserves three
 * characters. Mattermost also reads Markdown, and has no way to turn off mentions and automatic links.
 */
public final class ChatText {

    private static final String ZERO_WIDTH_SPACE = "\u200b";

    /** The beginnings of markup. Each loses its meaning if something comes between it and its next character. */
    private static final Pattern MARKUP = Pattern.compile(
            String.join(
                    "|",
                    "[@#~]",
                    "](?=[(\\[:])",
                    "`(?=`)",
                    ":(?=/)",
                    "(?:https?|ftp|mailto|tel)(?=:)",
                    "www(?=\\d*(\\.|$))",
                    "\\.[a-z]{2,}+(?=/)"),
            Pattern.CASE_INSENSITIVE);

    /** Both ignore markup in a code block, except for these characters. */
    private static final Pattern UNSAFE_IN_CODE = Pattern.compile("[&<>`@]|://|[^ -~]");

    private ChatText() {}

    /** Returns one line that shows at most about this many characters of a text. */
    public static String escape(String text, int maxChars) {
        String line = LogText.escape(shorten(text, maxChars));
        return MARKUP.matcher(line)
                .replaceAll("$0" + ZERO_WIDTH_SPACE)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
    }

    /** Returns a command if a code block can show it as it is. An escaped one would do something else when it is pasted. */
    public static Optional<String> verbatim(String command) {
        return Optional.of(command).filter(text -> !UNSAFE_IN_CODE.matcher(text).find());
    }

    static String shorten(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars) + "…";
    }
}
