package dev.topoxy.monitor.model.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.EarlierTopics;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The previous version has run since second 100, and the current one since 200. The last old instance left at 260. */
class TopicCollectorTest {

    private static final EarlierTopics HISTORY = new EarlierTopics(Set.of("old-sink"), Set.of(), Set.of(), at(100));

    private static Instant at(int second) {
        return Instant.EPOCH.plusSeconds(second);
    }

    @ParameterizedTest
    @CsvSource({
        "old-sink, 150, FORMER_OUTPUT",
        "old-sink, 250, FORMER_OUTPUT",
        "old-sink, 270, OUTPUT",
        "dead-letters, 50, FORMER_OUTPUT",
        "dead-letters, 150, OUTPUT",
        "sink, 50, OUTPUT"
    })
    void a_write_belongs_to_the_version_that_can_have_made_it(String topic, int second, Role role) {
        assertRole(topic, second, false, role);
    }

    @ParameterizedTest
    @CsvSource({"150, FORMER_OUTPUT", "250, OUTPUT", "270, OUTPUT"})
    void a_rebalance_does_not_end_the_writes_of_a_sink_that_chooses_its_topics(int second, Role role) {
        assertRole("old-sink", second, true, role);
    }

    private static void assertRole(String topic, int second, boolean hasDynamicSink, Role role) {
        var flow = new TopicFlow(List.of(), List.of(), Set.of());
        var current = new TopologySummary(
                "",
                0,
                at(200),
                2,
                0,
                0,
                List.of(),
                Set.of(),
                List.of("sink"),
                List.of(),
                List.of(),
                Map.of(),
                hasDynamicSink,
                flow);
        var left = new Rebalance(1, at(260), Rebalance.Cause.LEFT, List.of(), List.of(), List.of());
        var write = new TopicUse.Use(topic, TopicUse.Kind.WRITTEN, at(second));
        Application shop = Application.builder("shop", at(300))
                .membership(new Membership(
                        List.of(),
                        List.of(left),
                        OptionalInt.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .topicUse(new TopicUse(List.of(write), List.of(), Optional.empty(), Optional.empty()))
                .build();

        ApplicationTopics topics = new TopicCollector("shop")
                .described(current)
                .traffic(shop)
                .history(HISTORY)
                .collect();

        assertThat(topics.usesOf(topic)).extracting(Use::role).containsExactly(role);
        assertThat(topics.usesOf(topic).get(0).lastSeen()).contains(at(second));
    }
}
