package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.TopicPatterns.asTopic;
import static dev.topoxy.filters.topology.diff.TopologyBuilder.topology;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.topology.TopicPatterns;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.Test;

class PatternSourcesTest {

    private static List<ChangeRule> broken(String runningTopics, String nextTopics) {
        StreamsGroupTopologyDescription running = counting(runningTopics);
        StreamsGroupTopologyDescription next = TopicPatterns.withMatches(counting(nextTopics), running);
        return ChangeVerdict.of("app", running, next, InternalTopicSettings.UNKNOWN, EarlierRuns.UNKNOWN)
                .consequences()
                .stream()
                .flatMap(each -> each.rule().stream())
                .toList();
    }

    private static StreamsGroupTopologyDescription counting(String topics) {
        return topology()
                .source("from", topics, "count")
                .processor("count", "totals", "")
                .build();
    }

    @Test
    void a_changed_pattern_is_a_loss() {
        assertThat(broken(asTopic("ferries-.*"), asTopic("ferries-.*"))).isEmpty();
        assertThat(broken(asTopic("ferries-.*"), asTopic("buses-.*")))
                .containsExactly(ChangeRule.STORE_FED_DIFFERENTLY, ChangeRule.PATTERN_CHANGED);
        assertThat(broken(asTopic("ferries-.*"), asTopic(".*"))).contains(ChangeRule.PATTERN_CHANGED);
        assertThat(broken(asTopic("ferries-.*"), "ferries-1")).contains(ChangeRule.PATTERN_CHANGED);
    }

    @Test
    void a_list_can_be_replaced_by_a_pattern_that_matches_all_its_topics() {
        assertThat(broken("ferries-1 ferries-2", asTopic("ferries-\\d"))).isEmpty();
        assertThat(broken("ferries-1 ferries-22", asTopic("ferries-\\d"))).contains(ChangeRule.INPUT_REMOVED);
    }

    @Test
    void an_invalid_or_endless_pattern_matches_nothing() {
        assertThat(broken("ferries", asTopic("ferries("))).contains(ChangeRule.INPUT_REMOVED);
        assertThat(broken("a".repeat(200), asTopic("(.*a){20}b|a*"))).contains(ChangeRule.INPUT_REMOVED);
    }

    @Test
    void a_verdict_never_runs_a_pattern_because_a_client_could_have_sent_it() {
        ChangeVerdict verdict = ChangeVerdict.of(
                "app",
                counting("ferries"),
                counting(asTopic(".*")),
                InternalTopicSettings.UNKNOWN,
                EarlierRuns.UNKNOWN);

        assertThat(verdict.isSafe()).isFalse();
    }
}
