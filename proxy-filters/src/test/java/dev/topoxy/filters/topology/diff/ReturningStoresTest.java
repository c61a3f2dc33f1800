package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Verdicts.APPLICATION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.PartialTopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.Test;

/** Judges real topologies that use a store of an earlier version. Each history is in the order of its deployments. */
class ReturningStoresTest {

    private static final ClientTopology COPYING =
            version(builder -> builder.stream("orders").to("copies"));
    private static final ClientTopology COUNTING = counting("orders", "counts");
    private static final ClientTopology ELSEWHERE =
            version(builder -> builder.stream("returns").to("copies"));

    private static ClientTopology version(Consumer<StreamsBuilder> program) {
        StreamsBuilder builder = new StreamsBuilder();
        program.accept(builder);
        return ClientTopology.of(APPLICATION, builder.build());
    }

    private static ClientTopology counting(String topic, String store) {
        return version(builder -> {
            builder.stream("orders").to("copies");
            builder.stream(topic).groupByKey().count(Materialized.as(store));
        });
    }

    private static ClientTopology withGlobalTable(String topic, String store) {
        return version(builder -> {
            builder.stream("orders").to("copies");
            builder.globalTable(topic, Materialized.as(store));
        });
    }

    private static List<String> unsafe(ChangeVerdict verdict) {
        return verdict.consequences().stream()
                .filter(each -> !each.severity().isSafe())
                .map(Consequence::title)
                .toList();
    }

    @Test
    void a_store_that_is_deployed_again_after_a_rollback_has_a_gap() {
        ChangeVerdict again = Verdicts.after(List.of(COPYING, COUNTING, COPYING), COUNTING);

        assertThat(unsafe(again)).containsExactly("counts may come back with a gap");
        assertThat(again.diff().toString()).contains("records of orders").doesNotContain("empty", "new store");
    }

    private static ChangeVerdict countingAfter(ClientTopology running, List<StoresAndInputs> earlier) {
        return ChangeVerdict.of(
                APPLICATION,
                running.description(),
                COUNTING.description(),
                InternalTopicSettings.UNKNOWN,
                new EarlierRuns(false, earlier, Set.of()));
    }

    @Test
    void a_new_store_is_not_said_to_start_empty_if_an_earlier_version_cannot_be_read() {
        ChangeVerdict verdict = countingAfter(COPYING, List.of(StoresAndInputs.UNKNOWN));

        assertThat(verdict.isSafe()).isTrue();
        assertThat(verdict.diff().toString())
                .contains("counts may not start empty", "cannot be read")
                .doesNotContain("will start empty");
    }

    @Test
    void a_version_that_cannot_be_read_may_have_left_a_gap() {
        StoresAndInputs counting = StoresAndInputs.of(COUNTING.description());

        assertThat(countingAfter(ELSEWHERE, List.of(counting)).diff().toString())
                .contains("counts comes back");
        assertThat(unsafe(countingAfter(ELSEWHERE, List.of(StoresAndInputs.UNKNOWN, counting))))
                .contains("counts may come back with a gap");
    }

    @Test
    void the_relevant_part_of_any_past_gives_the_same_verdict() {
        List<ClientTopology> versions = List.of(
                COPYING,
                COUNTING,
                ELSEWHERE,
                counting("returns", "others"),
                withGlobalTable("rates", "global"),
                withGlobalTable("prices", "global"));
        List<StoresAndInputs> runs = new ArrayList<>(List.of(StoresAndInputs.UNKNOWN));
        versions.forEach(each -> runs.add(StoresAndInputs.of(each.description())));
        var random = new Random(1);
        for (int i = 0; i < 300; i++) {
            var running = versions.get(random.nextInt(versions.size())).description();
            var next = versions.get(random.nextInt(versions.size())).description();
            Collections.shuffle(runs, random);
            var whole = new EarlierRuns(false, runs.subList(0, random.nextInt(runs.size())), Set.of());
            var part = new EarlierRuns(
                    false, whole.relevantTo(StoresAndInputs.of(running), StoresAndInputs.of(next)), Set.of());

            assertThat(ChangeVerdict.of(APPLICATION, running, next, InternalTopicSettings.UNKNOWN, part)
                            .consequences())
                    .isEqualTo(ChangeVerdict.of(APPLICATION, running, next, InternalTopicSettings.UNKNOWN, whole)
                            .consequences());
        }
    }

    @Test
    void a_rollback_may_remove_a_store_but_may_not_bring_one_back_with_a_gap() {
        assertThat(unsafe(Verdicts.after(List.of(COPYING, COUNTING), COPYING))).isEmpty();
        assertThat(unsafe(Verdicts.after(List.of(COUNTING, COPYING), COUNTING)))
                .containsExactly("counts may come back with a gap");
    }

    @Test
    void an_earlier_name_comes_back_with_a_gap_and_the_running_name_is_removed() {
        ChangeVerdict rollback = Verdicts.after(List.of(COUNTING, counting("orders", "renamed")), COUNTING);

        assertThat(unsafe(rollback)).containsExactly("counts may come back with a gap");
        assertThat(rollback.diff().toString())
                .contains("renamed will be removed")
                .doesNotContain("empty");
    }

    @Test
    void a_store_also_returns_in_a_version_that_has_never_run() {
        ClientTopology corrected = version(builder -> {
            builder.stream("orders").to("copies");
            builder.stream("orders").filter((key, value) -> true).groupByKey().count(Materialized.as("counts"));
        });

        assertThat(unsafe(Verdicts.after(List.of(COUNTING, COPYING), corrected)))
                .containsExactly("counts may come back with a gap");
        assertThat(unsafe(Verdicts.after(List.of(COUNTING, COPYING), counting("orders", "fresh"))))
                .isEmpty();
    }

    @Test
    void a_store_whose_input_nobody_has_read_in_between_continues() {
        ClientTopology countingReturns = counting("returns", "counts");
        ChangeVerdict again = Verdicts.after(List.of(ELSEWHERE, countingReturns, COPYING), countingReturns);

        assertThat(unsafe(again)).isEmpty();
        assertThat(again.diff().toString()).contains("counts comes back").doesNotContain("empty");
    }

    @Test
    void a_version_before_the_running_one_can_have_left_the_gap() {
        ClientTopology countingReturns = counting("returns", "counts");

        assertThat(unsafe(Verdicts.after(List.of(countingReturns, ELSEWHERE, COPYING), countingReturns)))
                .containsExactly("counts may come back with a gap");
    }

    @Test
    void a_table_may_return_from_being_a_global_table_which_commits_no_offsets() {
        ClientTopology local = version(builder -> {
            builder.stream("orders").to("copies");
            builder.table("products", Materialized.as("products"));
        });

        assertThat(unsafe(Verdicts.after(List.of(local, withGlobalTable("products", "products")), local)))
                .isEmpty();
    }

    @Test
    void a_changelog_that_a_rollback_uses_again_lacks_what_was_not_logged() {
        ClientTopology unlogged = version(builder -> builder.stream("orders")
                .groupByKey()
                .count(Materialized.<Object, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                        .withLoggingDisabled()));

        assertThat(unsafe(Verdicts.after(List.of(COUNTING, unlogged), COUNTING)))
                .containsExactly("counts may come back with a gap");
    }

    @Test
    void the_gap_is_also_found_without_descriptions() {
        PartialTopology counting = PartialTopology.of(COUNTING.joined());
        EarlierRuns earlier = EarlierRuns.of(true, List.of(counting), each -> StoresAndInputs.of(APPLICATION, each));

        assertThat(unsafe(ChangeVerdict.ofTopics(APPLICATION, PartialTopology.of(COPYING.joined()), counting, earlier)))
                .containsExactly("counts may come back with a gap");
    }

    @Test
    void a_global_store_may_only_read_another_topic_under_another_name() {
        ClientTopology first = withGlobalTable("prices", "lookup");
        ClientTopology moved = withGlobalTable("prices-v2", "lookup");
        String mixed = "lookup may mix the rows of two topics";

        assertThat(unsafe(Verdicts.after(List.of(first), moved))).containsExactly(mixed);
        assertThat(unsafe(Verdicts.after(List.of(first, moved), first))).containsExactly(mixed);
        assertThat(unsafe(Verdicts.after(List.of(first, COPYING), moved))).containsExactly(mixed);
        assertThat(unsafe(Verdicts.after(List.of(first, COPYING), first))).isEmpty();
        assertThat(unsafe(Verdicts.after(List.of(first), withGlobalTable("prices-v2", "lookup-v2"))))
                .isEmpty();
    }
}
