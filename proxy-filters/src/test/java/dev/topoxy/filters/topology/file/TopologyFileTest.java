package dev.topoxy.filters.topology.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyFileTest {

    private static final String TEXT = """
            Topologies:
               Sub-topology: 0
                Source: in (topics: [ferries, boats])
                  --> count
                Processor: count (stores: [trips, seats])
                  --> out
                  <-- in
                Sink: out (topic: totals)
                  <-- count

              Sub-topology: 1 for global store (will not generate tasks)
                Source: ports-in (topics: [ports])
                  --> keep
                Processor: keep (stores: [ports])
                  --> none
                  <-- ports-in
              Sub-topology: 2
                Source: buses-in (topics: [buses])
                  --> none

            """;

    private static final StreamsGroupTopologyDescription TOPOLOGY = new StreamsGroupTopologyDescription(
            List.of(
                    new Subtopology(
                            "0",
                            List.of(
                                    new Processor("count", Set.of("trips", "seats"), Set.of("out")),
                                    new Source("in", Set.of("ferries", "boats"), Set.of("count")),
                                    new Sink("out", Optional.of("totals"), Set.of()))),
                    new Subtopology("2", List.of(new Source("buses-in", Set.of("buses"), Set.of())))),
            List.of(new GlobalStore(
                    new Source("ports-in", Set.of("ports"), Set.of("keep")),
                    new Processor("keep", Set.of("ports"), Set.of()))));

    private static final String JSON = """
            {"topology": {"globalStores": [], "subtopologies": [
              {"id": "0", "nodes": [{"name": "in", "type": "source", "topics": ["ferries"], "successors": []}]}]}}
            """;

    private static final String UNTITLED = TEXT.replace("Topologies:\n", "");
    private static final String OTHER = TEXT.replace("trips", "rides");
    private static final String LOG = "2026-03-02 09:15:04.120 INFO [main] com.example.Processor : ";

    private static String eachLine(UnaryOperator<String> change) {
        return TEXT.lines().map(change).collect(Collectors.joining("\n", "", "\n"));
    }

    private static String quoted(String text) {
        return new TextNode(text).toString();
    }

    private static String before(String end) {
        return TEXT.substring(0, TEXT.indexOf(end));
    }

    static Stream<Arguments> forms() {
        return Stream.of(
                argumentSet("as printed", TEXT),
                argumentSet("no title", UNTITLED),
                argumentSet("no final line break", TEXT.strip()),
                argumentSet("CRLF", TEXT.replace("\n", "\r\n")),
                argumentSet("CR", TEXT.replace("\n", "\r")),
                argumentSet("empty lines", TEXT.replace("\n", "\n\n")),
                argumentSet("trailing spaces", eachLine(line -> line + " \t")),
                argumentSet("no indentation", eachLine(String::strip)),
                argumentSet("wide spaces", TEXT.replaceAll("[ :,()\\[\\]]", " $0\t")),
                argumentSet("few spaces", TEXT.replaceAll("([:,>-]) | (\\()", "$1$2")),
                argumentSet("no-break spaces", TEXT.replace(' ', '\u00a0')),
                argumentSet("one line", LOG + TEXT.replace('\n', ' ')),
                argumentSet("log", LOG + "--> GET /\n" + LOG + TEXT + LOG + "Source: ready\n<-- 200 (topic: a)\n"),
                argumentSet("log without a title", LOG + UNTITLED),
                argumentSet("log of a restart", LOG + TEXT + LOG + "stopped\n" + LOG + TEXT),
                argumentSet("a record for each line", eachLine(line -> LOG + line) + LOG + "started\n"),
                argumentSet("timestamps", eachLine(line -> "09:15:04." + line.length() + "Z " + line)),
                argumentSet("Docker Compose", eachLine(line -> "\u001b[36mferry-1  |\u001b[0m " + line)),
                argumentSet("comment", "/*\n" + eachLine(line -> " * " + line) + " */\n"),
                argumentSet("Markdown", "# Topology\n```\n" + TEXT + "```\n"),
                argumentSet("JSON log", "{\"message\":\"starts\"}\n{\"message\":" + quoted("It is " + TEXT) + "}\n{}"),
                argumentSet("container log", eachLine(line -> "{\"log\":" + quoted(line + "\n") + ",\"n\":1}")),
                argumentSet("JSON log of a container", "{\"log\":" + quoted("{\"msg\":" + quoted(TEXT) + "}\n") + "}"),
                argumentSet("JSON with a count", "{\"subtopologies\": 1, \"description\":" + quoted(TEXT) + "}"),
                argumentSet("JSON with ids", "{\"topology\":" + quoted(TEXT) + ",\"subtopologies\":[{\"id\":0}]}"),
                argumentSet("nested JSON", "{\"topology\":{\"subtopologies\":[0],\"text\":" + quoted(TEXT) + "}}"),
                argumentSet("JSON log with a count", "{\"subtopologies\":1}\n{\"message\":" + quoted(TEXT) + "}"),
                argumentSet("logfmt", "level=info msg=" + quoted(TEXT) + " thread=main"),
                argumentSet("Spring Boot", "[" + quoted(TEXT) + "]"),
                argumentSet("Spring Boot from a browser", "[" + quoted(TEXT).replace(' ', '\u00a0') + "]"),
                argumentSet("Spring Boot through jq", "[\n  " + quoted(TEXT) + "\n]\n"),
                argumentSet(
                        "Quarkus",
                        "{\"describe\":" + quoted(TEXT) + ",\"subTopologies\":[\"0\"],\"mermaid\":"
                                + quoted("graph TD\nsubgraph Sub-Topology: 0\nin --> count") + "}"),
                argumentSet("Kafka 2.0", TEXT.replace("topics: [ports]", "topics: ports")),
                argumentSet(
                        "arrows on the line of their node",
                        TEXT.replace("Topologies", "Sub-topologies").replaceAll("\n *(-->|<--)", " $1")
                                + "Global Stores:\n  none\n"),
                argumentSet(
                        "Streamiz",
                        (TEXT.substring(TEXT.indexOf("  Sub-topology: 2"))
                                        + UNTITLED.substring(0, UNTITLED.indexOf("  Sub-topology: 2")))
                                .replace(", ", ",")));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void each_form_of_a_description_is_the_same_topology(String content) throws Exception {
        assertThat(TopologyFile.parse(content).written()).isEqualTo(TOPOLOGY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_byte_order_mark_decides_the_encoding(Charset charset) throws Exception {
        assertThat(TopologyFile.parse(("\uFEFF" + UNTITLED).getBytes(charset)).written())
                .isEqualTo(TOPOLOGY);
        assertThat(TopologyFile.parse(("\uFEFF" + JSON).getBytes(charset))).isEqualTo(TopologyFile.parse(JSON));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32"})
    void a_wide_encoding_without_a_byte_order_mark_is_rejected(Charset charset) {
        assertThatThrownBy(() -> TopologyFile.parse(TEXT.getBytes(charset))).hasMessageContaining("byte order mark");
    }

    @Test
    void other_encodings_are_only_accepted_outside_of_the_description() throws Exception {
        assertThat(TopologyFile.parse(("F\u00e4hre: " + TEXT).getBytes(ISO_8859_1))
                        .written())
                .isEqualTo(TOPOLOGY);
        assertThatThrownBy(() ->
                        TopologyFile.parse(TEXT.replace("trips", "F\u00e4hren").getBytes(ISO_8859_1)))
                .hasMessageMatching("line 5: .* is neither UTF-8 nor UTF-16.*");
        String appended = OTHER + new String(TEXT.getBytes(UTF_16LE), ISO_8859_1);
        assertThatThrownBy(() -> TopologyFile.parse(appended.getBytes(ISO_8859_1)))
                .hasMessageContaining("mixes UTF-8 with UTF-16");
        String reversed = new String(("\uFEFF" + TEXT).getBytes(UTF_16LE), ISO_8859_1) + OTHER;
        assertThatThrownBy(() -> TopologyFile.parse(reversed.getBytes(ISO_8859_1)))
                .hasMessageContaining("mixes UTF-8 with UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"buses-.*", "[a-z]+-buses-[0-9]", "(buses|trams)", "buses-\\d{1,3}"})
    void a_pattern_is_not_a_list_of_topics(String regex) throws Exception {
        assertThat(TopologyNames.allTopics(
                        TopologyFile.parse(TEXT.replace("[buses]", regex)).written()))
                .containsExactlyInAnyOrder("ferries", "boats", "totals", "ports", TopicPatterns.asTopic(regex));
    }

    static Stream<Arguments> damagedFiles() {
        return Stream.of(
                argumentSet("cut after a source", before("    Processor: count"), 4, "names 'count', which"),
                argumentSet("cut before an arrow", before("      <-- count"), 8, "not followed by its line with <--"),
                argumentSet("cut in a heading", before("ogy: 2"), 17, "is not part of"),
                argumentSet("cut after a heading", before("    Source: buses-in"), 17, "has no nodes"),
                argumentSet("cut in a node", before("uses])"), 18, "is not part of"),
                argumentSet("cut at the start", TEXT.substring(TEXT.indexOf("Source")), 1, "belongs to no subtopology"),
                argumentSet("omitted lines", before("  Sub-topology: 2") + "  ...\n", 17, "is not part of"),
                argumentSet("damaged first heading", TEXT.replace("gy: 0", "gy 0"), 3, "belongs to no subtopology"),
                argumentSet("damaged last heading", TEXT.replace("gy: 2", "gy 2"), 17, "is not part of"),
                argumentSet("damaged last node", TEXT.replace("Source: buses", "Sorce: buses"), 18, "is not part of"),
                argumentSet("log line within", TEXT.replace("    Sink", LOG + "busy\n    Sink"), 8, "is not part of"),
                argumentSet("diff", TEXT.replace("    Sink", "-   Sink"), 8, "is not part of"),
                argumentSet("unknown property", TEXT.replace("(topic:", "(queue:"), 8, "is not part of"),
                argumentSet("missing node", TEXT.replaceAll(".*Sink.*\n", ""), 8, "belongs to no node"),
                argumentSet(
                        "missing subtopology", TEXT.replace("gy: 2", "gy: 3"), 17, "another subtopology is missing"),
                argumentSet("repeated id", TEXT.replace("gy: 2", "gy: 0"), 17, "repeats an id"),
                argumentSet("unknown predecessor", TEXT.replace("<-- in", "<-- on"), 7, "names 'on', which"),
                argumentSet("arrows disagree", TEXT.replace("--> out", "--> none"), 6, "contradicts"),
                argumentSet("sink as predecessor", TEXT.replace("<-- in", "<-- in, out"), 8, "contradicts"),
                argumentSet("damaged topics", TEXT.replace("[buses]", "[buses"), 18, "neither a list of topics"),
                argumentSet("half a list", TEXT.replace("[buses]", "buses]"), 18, "neither a list of topics"),
                argumentSet("other separator", TEXT.replace("ferries,", "ferries;"), 3, "neither a list of topics"),
                argumentSet("damaged stores", TEXT.replace("seats]", "seats"), 5, "no valid list of stores"),
                argumentSet("damaged topic", TEXT.replace("totals", "[totals]"), 8, "no valid name of a topic"),
                argumentSet("global store of Kafka 1.0", TEXT + "GlobalStore: a(topic: b)", 21, "is not part of"),
                argumentSet("two topologies", TEXT + OTHER, 22, "a second, different topology"),
                argumentSet("two without titles", UNTITLED + UNTITLED, 21, "repeats the node of line 2"),
                argumentSet("second one cut", TEXT + "Topologies:\n", 21, "starts another topology"),
                argumentSet(
                        "two in Spring Boot", "[" + quoted(TEXT) + "," + quoted(OTHER) + "]", 1, "<application id>"),
                argumentSet("cut string", "[\n" + quoted(TEXT).substring(0, 100), 2, "is not part of"),
                argumentSet("cut second string", "[" + quoted(TEXT) + ",\"Topo", 1, "no closing quote"),
                argumentSet("JSON after a remark", "Saved today:\n" + JSON, 1, "the JSON is invalid"),
                argumentSet("cut JSON", JSON.substring(0, 100), 2, "the JSON is invalid"),
                argumentSet("two JSON documents", JSON + JSON, 3, "the JSON is invalid"));
    }

    @ParameterizedTest
    @MethodSource("damagedFiles")
    void what_is_not_understood_is_an_error_with_its_line(String content, int line, String problem) {
        assertThatThrownBy(() -> TopologyFile.parse(content))
                .isInstanceOf(TopologyFormatException.class)
                .hasMessageStartingWith("line " + line + ": ")
                .hasMessageContaining(problem)
                .as("the text may have been pasted")
                .hasMessageNotContaining("the file");
    }

    @Test
    void a_name_in_json_is_not_taken_for_a_description() throws Exception {
        String json = JSON.replace("\"in\"", quoted(TEXT));

        assertThat(TopologyFile.parse(json).isText()).isFalse();
        assertThatThrownBy(() -> TopologyFile.parse(json + "}")).hasMessageContaining("the JSON is invalid");
    }

    @Test
    void a_missing_field_in_json_is_not_taken_for_an_empty_one() {
        assertThatThrownBy(() -> TopologyFile.parse(JSON.replace("topics", "topic")))
                .hasMessage("/topology/subtopologies/0/nodes/0/topics in the JSON must be an array");
    }

    @Test
    void a_huge_file_is_rejected(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("huge.log"), new byte[5 << 20]);

        assertThatThrownBy(() -> TopologyFile.read(file)).hasMessageContaining("larger than 4 MB");
    }
}
