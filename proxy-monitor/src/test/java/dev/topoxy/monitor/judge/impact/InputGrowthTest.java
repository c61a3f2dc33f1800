package dev.topoxy.monitor.judge.impact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that an application is not called fine if a fact is missing. {@code TopicChangesIT} confirms the rules. */
class InputGrowthTest {

    private static final String SHUFFLED = "shop-shuffled-repartition";

    private final Map<String, Integer> partitions = new HashMap<>(Map.of("in", 4, SHUFFLED, 2));
    private Subtopology next = new Subtopology("1", List.of(SHUFFLED), List.of(), List.of(), List.of(), false);
    private int runningTasks = 4;
    private boolean isDescribed = true;
    private boolean isChanging;

    @Test
    void a_repartition_topic_that_differs_from_its_running_writer_keeps_its_partitions() {
        assertThat(outcome()).isEqualTo(Outcome.FINE);
    }

    @Test
    void the_difference_proves_nothing_if_the_application_has_not_noticed_an_earlier_increase() {
        runningTasks = 2;

        assertThat(outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void without_a_description_a_store_may_be_unknown() {
        isDescribed = false;

        assertThat(outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_waiting_version_may_differ() {
        isChanging = true;

        assertThat(outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void the_brokers_may_hide_a_topic() {
        partitions.remove(SHUFFLED);

        assertThat(outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_join_does_not_protect_the_repartition_topics_after_it() {
        List<String> sources = List.of(SHUFFLED, "table");
        next = new Subtopology("1", sources, sources, List.of(), List.of("s"), true);
        assertThat(outcome()).isEqualTo(Outcome.FINE);

        next = new Subtopology("1", sources, sources, List.of("shop-later-repartition"), List.of("s"), true);
        assertThat(outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    private Outcome outcome() {
        Subtopology first = new Subtopology("0", List.of("in"), List.of(), List.of(SHUFFLED), List.of(), false);
        List<Use> uses = List.of(
                use("in", Role.INPUT),
                use("shop-later-repartition", Role.REPARTITION),
                use(SHUFFLED, Role.REPARTITION));
        TopicUser user = new TopicUser(
                new ApplicationTopics("shop", isDescribed, isDescribed, uses, List.of()),
                Optional.of(new TopicFlow(List.of(first, next), List.of(), Set.of())),
                Map.of("0", runningTasks),
                true,
                isChanging);
        return new TopicChange.AddPartitions("in", 8)
                .impactOn(user, new Answers<>(partitions, Map.of()))
                .outcome();
    }

    private static Use use(String topic, Role role) {
        return new Use(topic, role, Source.DESCRIBED, Optional.empty());
    }
}
