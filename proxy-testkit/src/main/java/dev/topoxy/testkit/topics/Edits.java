package dev.topoxy.testkit.topics;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of code that a user has taken from Topoxy's steps. {@link ShapeTopology} puts them where the steps say. */
final class Edits {

    private static final Pattern COPY = Pattern.compile("builder\\.stream\\(\"(?<input>[^\"]+)\", "
            + Pattern.quote("Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())") + "\\s+"
            + Pattern.quote(".withTimestampExtractor(new FailOnInvalidTimestamp()))") + "\\s+"
            + "\\.to\\(\"(?<copy>[^\"]+)\", "
            + Pattern.quote("Produced.with(Serdes.ByteArray(), Serdes.ByteArray()));") + "\n");
    private static final Pattern NAMED_SIZE = Pattern.compile(
            "\\.repartition\\(Repartitioned\\.<K, V>as\\(\"(?<name>[^\"]+)\"\\)\\.withNumberOfPartitions\\((?<size>\\d+)\\)\\)\n");
    private static final Pattern UNNAMED_SIZE =
            Pattern.compile("\\.repartition\\(Repartitioned\\.numberOfPartitions\\((?<size>\\d+)\\)\\)\n");
    private static final Pattern PROPERTY = Pattern.compile("(?<name>[a-z.]+)=(?<value>\\w+)\n");
    private static final Pattern SETTING =
            Pattern.compile("settings\\.put\\(\"(?<name>[a-z.]+)\", (?<value>\\d+)L?\\);( //.*)?\n");

    /** The topic to which each input is copied. */
    final Map<String, String> copies = new LinkedHashMap<>();

    /** The partitions of existing repartition topics by their name in the code, which is empty if it is generated. */
    final Map<String, Integer> sizes = new HashMap<>();

    final Map<String, String> settings = new HashMap<>();

    /** Adds the lines of a step. Fails on any that it does not understand. */
    void add(List<String> lines) {
        String code = String.join("\n", lines) + "\n";
        while (!code.isEmpty()) {
            Matcher next = COPY.matcher(code);
            if (next.lookingAt()) {
                copies.put(next.group("input"), next.group("copy"));
            } else if (next.usePattern(NAMED_SIZE).lookingAt()) {
                sizes.put(next.group("name"), Integer.parseInt(next.group("size")));
            } else if (next.usePattern(UNNAMED_SIZE).lookingAt()) {
                sizes.put("", Integer.parseInt(next.group("size")));
            } else if (next.usePattern(PROPERTY).lookingAt()
                    || next.usePattern(SETTING).lookingAt()) {
                settings.put(next.group("name"), next.group("value"));
            } else {
                throw new AssertionError("unknown code: " + code);
            }
            code = code.substring(next.end());
        }
    }
}
