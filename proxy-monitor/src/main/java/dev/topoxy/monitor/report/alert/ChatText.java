package dev.topoxy.monitor.report.alert;

import dev.topoxy.core.log.LogText;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Escapes untrusted text for Slack and Mattermost, so that the text cannot mention users or create links. For Slack, it
 * is enough to escape three reserved characters. Mattermost also interprets Markdown, and has no option to turn off
 * mentions and automatic links, so such markup is broken up with zero-width spaces.
 */
public final class ChatText {

    private static final String ZERO_WIDTH_SPACE = "\u200b";

    /** Matches the beginnings of markup. Each loses its special meaning if a character is inserted right after it. */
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

    /** Matches what is unsafe even in a code block, where Slack and Mattermost ignore all other markup. */
    private static final Pattern UNSAFE_IN_CODE = Pattern.compile("[&<>`@]|://|[^ -~]");

    private ChatText() {}

    /** Returns the text as one escaped line, shortened to about the given number of characters. */
    public static String escape(String text, int maxChars) {
        return escape(shorten(text, maxChars));
    }

    /** Returns the text as one escaped line. */
    public static String escape(String text) {
        return MARKUP.matcher(LogText.escape(text))
                .replaceAll("$0" + ZERO_WIDTH_SPACE)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
    }

    /**
     * Returns a command if a code block can show it unchanged, and otherwise empty. A command must not be escaped,
     * because it would then do something else when it is pasted.
     */
    public static Optional<String> verbatim(String command) {
        return Optional.of(command).filter(text -> !UNSAFE_IN_CODE.matcher(text).find());
    }

    /** Returns the text of a problem, shortened to about the given number of characters. Its caution is cut last. */
    public static String textOf(Problem problem, int maxChars) {
        if (problem.text().length() <= maxChars || problem.caution().isEmpty()) {
            return shorten(problem.text(), maxChars);
        }
        String caution = shorten(problem.caution(), maxChars);
        String rest = (problem.evidence() + " " + problem.nextStep()).strip();
        return caution.length() < maxChars ? shorten(rest, maxChars - caution.length()) + " " + caution : caution;
    }

    static String shorten(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars) + "…";
    }
}
