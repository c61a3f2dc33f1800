package dev.topoxy.it.kip1331.conformance;

import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.PROCESSOR;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.SINK;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.SOURCE;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.globalStore;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.node;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.processor;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.sink;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.source;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.subtopology;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.protocol.Errors;

/** Pushes descriptions of various shapes and sizes, and reads them back. */
final class ShapeScenarios {

    private ShapeScenarios() {}

    static List<Scenario> all() {
        return List.of(
                accepted("shape-empty", SampleDescriptions.empty()),
                accepted("shape-of-1-node", SampleDescriptions.chain(1)),
                accepted("shape-of-2-nodes", SampleDescriptions.chain(2)),
                accepted("shape-of-10-nodes", SampleDescriptions.chain(10)),
                accepted("shape-of-100-nodes", SampleDescriptions.chain(100)),
                accepted("shape-of-500-nodes", SampleDescriptions.chain(500)),
                accepted("shape-of-50-subtopologies", subtopologies(50)),
                accepted("shape-subtopology-without-nodes", subtopologies(subtopologyOf("0"))),
                accepted("shape-same-subtopology-id-twice", subtopologies(subtopologyOf("0"), subtopologyOf("0"))),
                accepted("shape-odd-subtopology-ids", subtopologies(subtopologyOf(""), subtopologyOf("-1 \n"))),
                accepted(
                        "shape-dangling-successor",
                        SampleDescriptions.of(
                                source("in", List.of("t"), "nowhere"), processor("p", List.of(), "void"))),
                accepted(
                        "shape-same-name-twice",
                        SampleDescriptions.of(
                                source("n", List.of("t"), "n"), processor("n", List.of("s")), sink("n", "o"))),
                accepted(
                        "shape-loop",
                        SampleDescriptions.of(processor("a", List.of(), "b"), processor("b", List.of(), "a"))),
                accepted(
                        "shape-null-sink", SampleDescriptions.of(source("in", List.of("t"), "out"), node("out", SINK))),
                accepted("shape-empty-sink-topic", SampleDescriptions.of(sink("out", ""))),
                accepted(
                        "shape-empty-arrays",
                        SampleDescriptions.of(source("in", List.of()), processor("p", List.of()), node("out", SINK))),
                accepted(
                        "shape-empty-names",
                        SampleDescriptions.of(
                                source("", List.of(""), ""), processor("", List.of(""), ""), sink("", ""))),
                accepted(
                        "shape-repeated-elements",
                        SampleDescriptions.of(
                                source("in", List.of("t2", "t1", "t2", "t0"), "z", "a", "z"),
                                processor("a", List.of("s2", "s1", "s2")),
                                processor("z", List.of("b", "a", "c")))),
                accepted(
                        "shape-fields-of-other-node-types",
                        SampleDescriptions.of(
                                node("in", SOURCE, "p").setSinkTopic("o").setStores(List.of("s")),
                                node("p", PROCESSOR, "out").setSinkTopic("o").setSourceTopics(List.of("t")),
                                node("out", SINK, "in")
                                        .setSourceTopics(List.of("t"))
                                        .setStores(List.of("s")))),
                accepted(
                        "shape-unicode",
                        SampleDescriptions.of(
                                source("quellе-日本語", List.of("тема", "トピック"), "Ünïcödé", "🎉"),
                                processor("Ünïcödé", List.of("e\u0301", "\u00e9", "\u202eright"), "🎉"),
                                sink("🎉", "👩‍👩‍👧\u200b"))),
                accepted(
                        "shape-control-characters",
                        SampleDescriptions.of(
                                source("a\nb\tc\u0000d\u001b[31m", List.of("\r\n"), "\u0007"),
                                sink("\u0007", "<script>'\"\\${x}%s"))),
                accepted(
                        "shape-huge-names",
                        SampleDescriptions.of(
                                source("s".repeat(32_000), List.of("t".repeat(32_000)), "p".repeat(32_000)),
                                processor("p".repeat(32_000), List.of("ü".repeat(16_000))))),
                accepted(
                        "shape-pattern-source",
                        SampleDescriptions.of(
                                source("in", List.of("orders-.*", "^(a|b)[0-9]+$"), "out"), sink("out", "o"))),
                accepted(
                        "shape-global-store",
                        SampleDescriptions.ofGlobalStore(
                                source("global-in", List.of("products"), "update"),
                                processor("update", List.of("products-by-id")))),
                accepted("shape-global-stores-with-subtopologies", globalStores(20)),
                accepted(
                        "shape-many-topics-and-stores",
                        SampleDescriptions.of(
                                source("in", names("topic-", 300), "p"),
                                processor(
                                        "p",
                                        names("store-", 300),
                                        names("next-", 300).toArray(String[]::new)))));
    }

    private static Scenario accepted(String name, TopologyDescription description) {
        return new Scenario(name, run -> {
            ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
            run.expect(Errors.NONE.code(), member.push(description).errorCode());
            member.heartbeat();
            GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
        });
    }

    private static TopologyDescription subtopologies(TopologyDescription... each) {
        return new TopologyDescription()
                .setSubtopologies(List.of(each).stream()
                        .flatMap(description -> description.subtopologies().stream())
                        .toList());
    }

    private static TopologyDescription subtopologyOf(String id) {
        return new TopologyDescription().setSubtopologies(List.of(subtopology(id, List.of())));
    }

    /** Returns subtopologies whose ids have a different order as numbers than as text. */
    private static TopologyDescription subtopologies(int count) {
        return new TopologyDescription()
                .setSubtopologies(IntStream.range(0, count)
                        .mapToObj(i -> subtopology(
                                Integer.toString(count - i),
                                List.of(source("in-" + i, List.of("t-" + i), "out-" + i), sink("out-" + i, "o"))))
                        .toList());
    }

    private static TopologyDescription globalStores(int count) {
        return subtopologies(3)
                .setGlobalStores(IntStream.range(0, count)
                        .mapToObj(i -> globalStore(
                                source("g-" + (count - i), List.of("t-" + i), "u-" + i),
                                processor("u-" + i, List.of("s-" + i))))
                        .toList());
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}
