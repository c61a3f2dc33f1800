package dev.topoxy.filters.coordinator.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.RunningVersionChoice.Evidence;
import dev.topoxy.filters.coordinator.version.SeenTopology.Topics;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.filters.topology.file.TopologyFile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;

class RunningVersionChoiceTest {

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private ObservedHistory history = ObservedHistory.NONE;

    private PartialTopology assigned = counting("counts");
    private String leader = "first";
    private Set<String> members = Set.of("first");
    private List<String> outputs = List.of();
    private List<Subscription> subscriptions = List.of();
    private TopologyFromMetrics steps = TopologyFromMetrics.NONE;

    private static PartialTopology counting(String... stores) {
        return topology(true, List.of(List.of("in")), stores);
    }

    private static PartialTopology topology(boolean complete, List<List<String>> inputs, String... stores) {
        List<Subtopology> subtopologies = new ArrayList<>();
        inputs.forEach(topics -> subtopologies.add(Subtopology.reading("" + subtopologies.size(), topics, List.of())));
        List<String> changelogs =
                Stream.of(stores).map(store -> "shop-" + store + "-changelog").toList();
        return new PartialTopology(subtopologies, changelogs, complete, List.of(), List.of(), true);
    }

    private static void count(StreamsBuilder builder) {
        builder.stream("in")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .to("out");
    }

    private static void filterAndCount(StreamsBuilder builder) {
        builder.stream("in")
                .filter((key, value) -> true)
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .to("out");
    }

    private static void countTwice(StreamsBuilder builder) {
        var grouped = builder.stream("in").groupByKey();
        grouped.count(Materialized.as("counts")).toStream().to("out");
        grouped.count(Materialized.as("more"));
    }

    private RunningVersionChoice choice() {
        var seen = new SeenTopology(
                Optional.of(assigned),
                now,
                leader,
                subscriptions,
                new Topics(List.of(), outputs, List.of(), List.of()));
        return new RunningVersionChoice("shop", new Evidence(seen, steps, members, Instant.EPOCH), history);
    }

    private void observe(Optional<String> claimed) {
        now = now.plusSeconds(5);
        history = choice().history(claimed, now);
        assertThat(choice().history(Optional.empty(), now))
                .as("the same evidence again")
                .isEqualTo(history);
    }

    private void observe() {
        observe(Optional.empty());
    }

    private void restartWith(PartialTopology next) {
        assigned = next;
        leader += "+";
        members = Set.of(leader);
        outputs = List.of();
        observe();
    }

    private String publish(Consumer<StreamsBuilder> application, boolean isRunning) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        application.accept(builder);
        var description =
                TopologyFile.parse(builder.build().describe().toString()).description("shop", topic -> false);
        now = now.plusSeconds(1);
        var version = DescriptionVersion.published(description, "ci", RunningVersionChoice.anyOf(members), now);
        history = history.withPublished(version);
        observe(Optional.of(version.digest()).filter(any -> isRunning));
        return version.digest();
    }

    private DescriptionVersion newest() {
        return history.newest().orElseThrow();
    }

    private PartialTopology stored() {
        return newest().partialTopology().orElseThrow();
    }

    @Test
    void other_changelogs_are_a_new_version_and_a_restart_is_not() {
        observe();
        restartWith(counting("counts"));
        assertThat(history.versions()).hasSize(1);

        restartWith(counting("totals"));
        assertThat(history.versions()).hasSize(2);
        assertThat(stored().changelogs()).containsExactly("shop-totals-changelog");
    }

    @Test
    void a_member_that_has_joined_but_not_assigned_yet_does_not_stand_for_the_old_version() {
        observe();
        members = Set.of("second");
        observe();

        assigned = counting("totals");
        leader = "second";
        observe();

        assertThat(history.versions()).hasSize(2);
    }

    @Test
    void what_is_learned_over_time_completes_the_version() {
        assigned = topology(false, List.of(List.of("in")));
        leader = "";
        observe();
        Instant firstSeen = newest().storedAt();

        assigned = counting("counts");
        leader = "first";
        outputs = List.of("out");
        observe();
        steps = new TopologyFromMetrics(Set.of(), Map.of("0", Set.of("out")), Map.of("0", Set.of("counts", "cache")));
        observe();

        assertThat(history.versions())
                .singleElement()
                .extracting(DescriptionVersion::storedAt)
                .isEqualTo(firstSeen);
        assertThat(stored().subtopologies().get(0))
                .isEqualTo(new Subtopology(
                        "0",
                        List.of("in"),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of("shop-counts-changelog"),
                        List.of("out"),
                        List.of("cache")));
    }

    @Test
    void a_proxy_that_does_not_see_the_leader_keeps_the_changelogs_and_outputs() {
        outputs = List.of("out");
        observe();
        ObservedHistory before = history;

        assigned = topology(false, List.of(List.of("in")));
        leader = "";
        outputs = List.of();
        observe();

        assertThat(history).isEqualTo(before);
    }

    @Test
    void topics_that_a_pattern_starts_to_match_are_no_new_version() {
        observe();
        restartWith(topology(true, List.of(List.of("in", "in2")), "counts"));
        assigned = topology(true, List.of(List.of("in", "in2"), List.of("late")), "counts", "of-late");
        observe();

        assertThat(history.versions()).hasSize(1);
        assertThat(stored().sourceTopics()).containsExactly("in", "in2", "late");
    }

    @Test
    void nothing_is_stored_while_it_is_unclear_whose_topology_is_assigned() {
        observe();
        ObservedHistory before = history;
        assigned = topology(false, List.of(List.of("in"), List.of("other")));

        leader = "";
        observe();
        assertThat(history).as("the old leader may still run").isEqualTo(before);

        leader = "second";
        members = Set.of("second", "third");
        subscriptions = List.of(
                new Subscription(List.of("in"), 1, List.of("third")),
                new Subscription(List.of("in", "other"), 1, List.of("second")));
        observe();
        assertThat(history).as("the members disagree").isEqualTo(before);

        subscriptions = List.of();
        observe();
        assertThat(history.versions()).hasSize(2);
    }

    @Test
    void the_outputs_of_earlier_instances_stay_until_the_new_ones_write() {
        outputs = List.of("old");
        observe();
        restartWith(assigned);
        assertThat(stored().outputs()).containsExactly("old");

        outputs = List.of("new");
        observe();
        assertThat(stored().outputs()).containsExactly("new");
        assertThat(history.versions()).hasSize(1);
    }

    @Test
    void a_matching_description_becomes_that_of_the_running_version() throws Exception {
        observe();
        String digest = publish(RunningVersionChoiceTest::count, false);

        assertThat(history.versions())
                .singleElement()
                .extracting(DescriptionVersion::digest)
                .isEqualTo(digest);
        assertThat(newest().origin()).isEqualTo(Origin.PUBLISHED);
        assertThat(history.published()).isEmpty();
    }

    @Test
    void a_description_with_another_store_waits_until_its_changelog_appears() throws Exception {
        String first = publish(RunningVersionChoiceTest::count, false);
        String second = publish(RunningVersionChoiceTest::countTwice, false);
        restartWith(counting("counts"));
        assertThat(newest().digest()).isEqualTo(first);

        restartWith(counting("counts", "more"));
        assertThat(history.versions()).extracting(DescriptionVersion::digest).containsExactly(second, first);

        restartWith(counting("counts"));
        assertThat(newest().digest()).as("a rollback").isEqualTo(first);
    }

    @Test
    void a_store_without_a_changelog_needs_the_word_of_the_publisher() throws Exception {
        publish(RunningVersionChoiceTest::countTwice, false);
        assertThat(newest().origin()).isEqualTo(Origin.OBSERVED);
        assertThat(choice().mismatch()).contains("the application has no changelog topic for store 'more'");

        String digest = publish(RunningVersionChoiceTest::countTwice, true);
        assertThat(newest().digest()).isEqualTo(digest);
    }

    @Test
    void other_steps_with_the_same_topics_are_shown_after_the_next_restart() throws Exception {
        String first = publish(RunningVersionChoiceTest::count, false);
        String second = publish(RunningVersionChoiceTest::filterAndCount, false);
        assertThat(newest().digest()).isEqualTo(first);

        restartWith(assigned);
        restartWith(assigned);
        assertThat(history.versions()).extracting(DescriptionVersion::digest).containsExactly(second, first);
    }

    @Test
    void the_steps_that_clients_report_tell_descriptions_with_the_same_topics_apart() throws Exception {
        publish(RunningVersionChoiceTest::count, false);
        steps = new TopologyFromMetrics(Set.of("KSTREAM-SINK-0000000004"), Map.of(), Map.of());
        observe();
        assertThat(choice().mismatch().orElseThrow()).contains("KSTREAM-SINK-0000000004");

        String second = publish(RunningVersionChoiceTest::filterAndCount, false);
        assertThat(newest().digest()).isEqualTo(second);
        assertThat(choice().mismatch()).isEmpty();
    }

    @Test
    void a_version_that_no_description_matches_has_none() throws Exception {
        publish(RunningVersionChoiceTest::count, true);
        restartWith(counting("totals"));

        assertThat(history.versions())
                .extracting(DescriptionVersion::origin)
                .containsExactly(Origin.OBSERVED, Origin.PUBLISHED);
        assertThat(choice().mismatch()).contains("it lacks store 'totals'");
    }

    @Test
    void a_claim_does_not_override_the_wire() throws Exception {
        publish(builder -> builder.stream("elsewhere").to("out"), true);

        assertThat(newest().origin()).isEqualTo(Origin.OBSERVED);
        assertThat(history.published()).hasSize(1);
    }

    @Test
    void a_description_that_only_seemed_to_match_waits_again() throws Exception {
        assigned = topology(false, List.of(List.of("in")));
        String digest = publish(RunningVersionChoiceTest::count, false);
        assigned = counting("totals");
        observe();

        assertThat(history.versions()).extracting(DescriptionVersion::origin).containsExactly(Origin.OBSERVED);
        assertThat(history.published()).extracting(DescriptionVersion::digest).containsExactly(digest);
    }

    @Test
    void a_published_pattern_covers_topics_that_appear_during_a_restart() throws Exception {
        assigned = topology(true, List.of(List.of("in")));
        String digest = publish(
                builder -> {
                    builder.stream("in").to("out");
                    builder.stream(Pattern.compile("late-.*")).to("out");
                },
                false);
        restartWith(topology(true, List.of(List.of("in"), List.of("late-1"))));

        assertThat(history.versions()).extracting(DescriptionVersion::digest).containsExactly(digest);
    }

    @Test
    void the_text_of_another_application_with_the_same_input_is_not_shown_even_if_it_is_said_to_run() throws Exception {
        assigned = topology(true, List.of(List.of("in")));
        outputs = List.of("out");
        observe();

        String digest = publish(builder -> builder.stream("in").to("foreign"), true);
        assertThat(newest().origin()).isEqualTo(Origin.OBSERVED);
        assertThat(choice().conflict(digest).orElseThrow()).contains("'out'", "'foreign'");

        restartWith(assigned);
        assertThat(newest().origin()).isEqualTo(Origin.OBSERVED);

        outputs = List.of("foreign");
        observe();
        assertThat(newest().digest()).as("once it is deployed").isEqualTo(digest);
    }

    @Test
    void a_dead_letter_topic_neither_keeps_a_description_from_being_shown_nor_ends_that() throws Exception {
        outputs = List.of("dead-letters", "out");
        observe();
        String digest = publish(RunningVersionChoiceTest::count, true);
        assertThat(newest().digest()).isEqualTo(digest);

        restartWith(assigned);
        outputs = List.of("dead-letters");
        observe();

        assertThat(history.versions()).extracting(DescriptionVersion::digest).containsExactly(digest);
        assertThat(choice().mismatch()).isEmpty();
    }

    @Test
    void a_new_version_with_another_output_can_be_said_to_run_before_it_has_written() throws Exception {
        assigned = topology(true, List.of(List.of("in")));
        outputs = List.of("out");
        observe();
        restartWith(assigned);

        String digest = publish(builder -> builder.stream("in").to("new"), true);

        assertThat(newest().digest()).isEqualTo(digest);
    }

    @Test
    void a_description_that_has_returned_with_its_topics_is_withdrawn_from_all_its_runs() throws Exception {
        String first = publish(RunningVersionChoiceTest::count, false);
        publish(RunningVersionChoiceTest::countTwice, false);
        restartWith(counting("counts", "more"));
        restartWith(counting("counts"));

        history = history.withdrawing(first);
        observe();

        assertThat(history.lastPublication(first)).isEmpty();
    }
}
