package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class FullBacklogTest {
    private static final long FULL_FROM = 40_000;
    private static final long FULL_UNTIL = 120_000;

    @ParameterizedTest
    @ValueSource(strings = {"ordinary-bursty", "ordinary-plain"})
    void a_healthy_application_is_unknown_while_its_traffic_is_missed_and_causes_no_alarm(String recording) {
        Tape tape = Tape.named(recording);
        List<Shown> all = new ArrayList<>();
        AtomicLong taken = new AtomicLong();

        Plan plan = new Plan(recording, 0, List.of(Mode.GATEWAY), Plan.Rights.ALL, Plan.Store.MEMORY, List.of());
        Replay.play(tape, plan, shown -> {
            all.add(shown);
            HeapShare backlog = shown.proxy().backlog();
            long free = backlog.capacity() - backlog.used();
            if (shown.at() >= FULL_UNTIL) {
                backlog.release(taken.getAndSet(0));
            } else if (shown.at() >= FULL_FROM && backlog.tryAcquire(free)) {
                taken.addAndGet(free);
            }
        });

        assertThat(all).flatMap(Shown::alarms).isEmpty();
        assertThat(all)
                .filteredOn(shown -> shown.at() > FULL_FROM + 10_000 && shown.at() < FULL_UNTIL + 50_000)
                .isNotEmpty()
                .allSatisfy(shown -> {
                    assertThat(shown.status()).contains(Status.UNKNOWN);
                    assertThat(shown.whyUnknown().orElseThrow()).contains("backlog was full");
                });
        assertThat(all).anyMatch(shown -> shown.at() > FULL_UNTIL && shown.is(Status.HEALTHY));
    }
}
