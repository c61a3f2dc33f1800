package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.round.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class RecordedActivitiesTest {

    private static final Duration PERIOD = Duration.ofSeconds(50);

    /** The period ends at the given second of the recording. */
    @ParameterizedTest
    @CsvSource({
        "quiet-topic, 120, IDLE",
        "standby-balance, 200, IDLE",
        "slow-processor, 200, PROCESSING",
        "slow-transactional, 200, PROCESSING",
        "blocked-processor, 200, PROCESSING",
        "slow-broker-a, 180, WAITING_FOR_BROKER",
        "slow-broker-b, 180, WAITING_FOR_BROKER",
        "lost-coordinator, 160, WAITING_FOR_BROKER",
        "quota, 180, THROTTLED",
        "throttled-transactional, 180, THROTTLED",
        "restore-2.8, 160, RESTORING",
        "restore-3.9, 160, RESTORING",
        "restore-4.4, 160, RESTORING",
        "restore-transactional, 160, RESTORING",
        "global-table, 160, LOADING_GLOBAL_TABLE",
        "rebalances-a, 150, REBALANCING",
        "rebalances-b, 150, REBALANCING",
        "rollbacks, 160, REFETCHING",
    })
    void every_proxy_shows_the_main_activity_and_no_other(String recording, int second, Activity expected) {
        Tape tape = Tape.named(recording);
        for (Plan plan : List.of(Plan.asRecorded(tape), Plan.balanced(tape))) {
            Map<Integer, GroupActivity> byProxy = new HashMap<>();
            Replay.playUntil(second * 1_000L, tape, plan, shown -> {
                Verdict verdict = shown.proxy().applications().verdictOn(recording);
                byProxy.put(shown.proxy().number(), verdict.application().activity());
            });

            Instant from = tape.recording().start().plusSeconds(second).minus(PERIOD);
            assertThat(byProxy).hasSameSizeAs(plan.proxies());
            byProxy.forEach((proxy, activity) -> assertThat(activity.threads().stream()
                            .map(thread -> mainActivity(thread, from))
                            .filter(main -> main != Activity.UNKNOWN))
                    .as("%s of %s", plan.nameOf(proxy), plan)
                    .containsOnly(expected));
        }
    }

    private static Activity mainActivity(ThreadActivity thread, Instant since) {
        Map<Activity, Long> millis = new EnumMap<>(Map.of(Activity.UNKNOWN, 0L));
        for (ThreadActivity.Span span : thread.spans()) {
            Instant from = Collections.max(List.of(since, span.from()));
            millis.merge(
                    span.activity(),
                    Math.max(0, Duration.between(from, span.to()).toMillis()),
                    Long::sum);
        }
        return Collections.max(millis.entrySet(), Map.Entry.comparingByValue()).getKey();
    }
}
