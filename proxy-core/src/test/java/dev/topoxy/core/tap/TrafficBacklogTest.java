package dev.topoxy.core.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.limit.HeapShare;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrafficBacklogTest {

    private static final int ENTRIES = 20_000;

    private final HeapShare share = HeapShare.unlimited();
    private final List<Boolean> wakeUps = Collections.synchronizedList(new ArrayList<>());
    private final TrafficBacklog backlog =
            new TrafficBacklog(share, System::nanoTime, InstantSource.system(), wakeUps::add);
    private final TrafficBacklog.Source source = backlog.newSource();
    private final List<String> seen = new ArrayList<>();

    @Test
    void the_actions_of_concurrent_sources_run_once_and_in_order() {
        List<List<Integer>> results = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<Thread> threads =
                results.stream().map(each -> new Thread(() -> countInto(each))).toList();

        threads.forEach(Thread::start);
        while (threads.stream().anyMatch(Thread::isAlive)) {
            backlog.apply(() -> {});
        }
        backlog.apply(() -> {});

        assertThat(results).containsOnly(IntStream.range(0, ENTRIES).boxed().toList());
        assertThat(share.used()).isZero();
    }

    private void countInto(List<Integer> result) {
        TrafficBacklog.Source own = backlog.newSource();
        IntStream.range(0, ENTRIES).forEach(number -> own.offer(10, false, () -> result.add(number)));
    }

    @Test
    void only_the_first_entry_of_a_batch_and_urgent_entries_reach_the_scheduler() {
        source.offer(10, false, () -> {});
        source.offer(10, false, () -> {});
        source.offer(10, true, () -> {});
        source.offer(1_000_000, false, () -> {});

        assertThat(wakeUps).containsExactly(false, true, true);
    }

    @Test
    void an_entry_that_arrives_while_a_batch_runs_starts_the_next_batch() {
        source.offer(10, false, () -> source.offer(10, false, () -> seen.add("late")));
        source.offer(10, false, () -> seen.add("early"));

        backlog.apply(() -> seen.add("end"));
        backlog.apply(() -> seen.add("end"));

        assertThat(seen).containsExactly("early", "end", "late", "end");
        assertThat(wakeUps).hasSize(2);
    }

    @Test
    void an_error_in_one_action_does_not_lose_the_others() {
        source.offer(10, false, () -> {
            throw new InternalError("broken");
        });
        source.offer(10, false, () -> seen.add("next"));

        assertThatThrownBy(() -> backlog.apply(() -> {})).hasMessage("broken");

        assertThat(seen).containsExactly("next");
        assertThat(share.used()).isZero();
    }

    @Test
    void closing_drops_the_rest_of_a_running_batch() {
        source.offer(10, false, backlog::close);
        source.offer(10, false, () -> seen.add("dropped"));

        backlog.apply(() -> {});

        assertThat(seen).isEmpty();
        assertThat(share.used()).isZero();
    }
}
