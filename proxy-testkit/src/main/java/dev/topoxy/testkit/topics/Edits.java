package dev.topoxy.testkit.topics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of code that a user has taken from Topoxy's steps. {@link ShapeTopology} puts them where the steps say. */
public final class Edits {

    private static final String REPARTITION =
            "\\.repartition\\(Repartitioned\\.<K, V>as\\(\"(?<name>[^\"]+)\"\\)\\.withNumberOfPartitions\\((?<size>\\d+)\\)\\)";
    private static final String SOURCE = "builder\\.stream\\(\"(?<input>[^\"]+)\"";

    private static final Pattern AFTER_SOURCE = Pattern.compile(SOURCE + "\\)\\s+" + REPARTITION);
    private static final Pattern COPY = Pattern.compile(SOURCE + ", Consumed\\.with\\(Serdes\\.ByteArray\\(\\), .*"
            + "new FailOnInvalidTimestamp\\(\\)\\)\\)\\s+\\.to\\(\"(?<copy>[^\"]+)\", Produced\\.with\\(Serdes.*;");
    private static final Pattern TABLE = Pattern.compile(
            "KTable<K, V> table = builder\\.table\\(\"(?<copy>[^\"]+)\", Materialized\\.as\\(\"(?<store>[^\"]+)\"\\)\\);"
                    + " table\\.toStream\\(\\); //[^.]+ \\.{3} ");
    private static final Pattern NAMED_SIZE = Pattern.compile(REPARTITION);
    private static final Pattern UNNAMED_SIZE =
            Pattern.compile("\\.repartition\\(Repartitioned\\.numberOfPartitions\\((?<size>\\d+)\\)\\)");

    public record Repartition(String name, int size) {}

    /** By input topic. */
    public final Map<String, Repartition> afterSource = new HashMap<>();

    /** The topic to which each input is copied. */
    final Map<String, String> copies = new LinkedHashMap<>();

    /** The name of the store of each table that reads a copy, if a step has named it. */
    final Map<String, String> tableStores = new HashMap<>();

    /** The partitions of existing repartition topics by their name in the code, which is empty if it is generated. */
    final Map<String, Integer> sizes = new HashMap<>();

    public void add(String code) {
        Matcher lines = AFTER_SOURCE.matcher(code);
        if (lines.matches()) {
            afterSource.put(lines.group("input"), new Repartition(lines.group("name"), size(lines)));
        } else if (lines.usePattern(TABLE).lookingAt()) {
            tableStores.put(lines.group("copy"), lines.group("store"));
            add(code.substring(lines.end()));
        } else if (lines.usePattern(COPY).matches()) {
            copies.put(lines.group("input"), lines.group("copy"));
        } else if (lines.usePattern(NAMED_SIZE).matches()) {
            sizes.put(lines.group("name"), size(lines));
        } else {
            assertThat(lines.usePattern(UNNAMED_SIZE).matches()).as(code).isTrue();
            sizes.put("", size(lines));
        }
    }

    private static int size(Matcher lines) {
        return Integer.parseInt(lines.group("size"));
    }
}
