package dev.topoxy.filters.topology.diff;

/**
 * Separates a name from the numbers that Kafka Streams adds to generated names, like {@code KSTREAM-MAP-0000000007} or
 * {@code app-KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition}.
 *
 * <p>This class is Topoxy's only definition of a generated name. A name is generated if it has ten digits after one of
 * two kinds of prefix. The first kind is an upper-case prefix that contains {@code KSTREAM-} or {@code KTABLE-}, which
 * includes the names of cogroups and foreign-key joins. The second kind ends with {@code STATE-STORE-}, as in the table
 * store {@code customers-STATE-STORE-0000000001}.
 *
 * @param text the complete name
 * @param role the name with generated numbers replaced by {@code #}; the name itself if there are none
 * @param number the first generated number, or -1 if there is none
 */
public record GeneratedName(String text, String role, long number) {

    private static final int DIGITS = 10;

    public static GeneratedName of(String text) {
        var role = new StringBuilder();
        long number = -1;
        int copied = 0;
        int wordStart = 0;
        for (int at = 0; at < text.length(); at++) {
            if (!isDigit(text.charAt(at))) {
                if (!isPrefixCharacter(text.charAt(at))) {
                    wordStart = at + 1;
                }
                continue;
            }
            int end = at;
            while (end < text.length() && isDigit(text.charAt(end))) {
                end++;
            }
            if (end - at == DIGITS && isPrefix(text.substring(wordStart, at))) {
                role.append(text, copied, at).append('#');
                number = number < 0 ? Long.parseLong(text.substring(at, end)) : number;
                copied = end;
            }
            wordStart = end;
            at = end - 1;
        }
        return new GeneratedName(text, role.append(text, copied, text.length()).toString(), number);
    }

    public boolean generated() {
        return number >= 0;
    }

    private static boolean isPrefix(String word) {
        return word.endsWith("-")
                && (word.contains("KSTREAM-") || word.contains("KTABLE-") || word.endsWith("STATE-STORE-"));
    }

    private static boolean isPrefixCharacter(char c) {
        return (c >= 'A' && c <= 'Z') || c == '-';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
