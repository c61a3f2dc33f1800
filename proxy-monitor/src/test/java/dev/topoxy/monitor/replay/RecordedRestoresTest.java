package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.model.restore.Restore.Reason;
import dev.topoxy.monitor.model.restore.Restore.Role;
import dev.topoxy.monitor.recording.Mark;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class RecordedRestoresTest {

    private record Look(long at, List<Restore> restores) {}

    private static long timeOf(Tape tape, String note) {
        return tape.recording().marks(Mark.Note.class).stream()
                .filter(each -> each.text().equals(note))
                .findFirst()
                .orElseThrow()
                .at();
    }

    /** Returns what each proxy shows during some time, with one gateway and with several. */
    private static List<Look> looks(Tape tape, long from, long to) {
        List<Look> looks = new ArrayList<>();
        for (Plan plan : List.of(Plan.asRecorded(tape), Plan.balanced(tape))) {
            Replay.playUntil(to, tape, plan, shown -> {
                if (from <= shown.at()) {
                    Application application = shown.proxy()
                            .applications()
                            .find(plan.recording())
                            .orElseThrow()
                            .application();
                    looks.add(new Look(shown.at(), application.restores().all()));
                }
            });
        }
        assertThat(looks).isNotEmpty();
        return looks;
    }

    /** These restores take at least two minutes. In their last seconds, one batch is most of the time left. */
    @ParameterizedTest
    @CsvSource({
        "restore-2.8, ACTIVE, totals, LOST_STATE",
        "restore-3.9, ACTIVE, totals, LOST_STATE",
        "restore-4.4, ACTIVE, totals, LOST_STATE",
        "restore-transactional, ACTIVE, totals, LOST_STATE",
        "global-table, GLOBAL, rates.global-table, NO_STATE",
    })
    void after_half_a_minute_the_time_left_is_right_within_a_factor_of_one_and_a_half_until_the_restore_ends(
            String recording, Role role, String store, Reason reason) {
        Tape tape = Tape.named(recording);
        long end = timeOf(tape, "restored");
        List<Look> looks = looks(tape, end - 90_000, Long.MAX_VALUE);

        assertThat(looks)
                .filteredOn(look -> look.at >= end + 25_000)
                .isNotEmpty()
                .allSatisfy(look -> assertThat(look.restores).isEmpty());
        assertThat(looks)
                .filteredOn(look -> look.at <= end - 15_000)
                .isNotEmpty()
                .allSatisfy(look -> assertThat(look.restores).singleElement().satisfies(restore -> {
                    assertThat(restore.role()).isEqualTo(role);
                    assertThat(restore.stores()).containsExactly(store);
                    assertThat(restore.reason()).isEqualTo(reason);
                    assertThat((double) restore.timeLeft().orElseThrow().toMillis() / (end - look.at))
                            .isBetween(1 / 1.5, 1.5);
                }));
    }

    @Test
    void a_warm_up_is_not_taken_for_the_restore_of_an_active_task() {
        Tape tape = Tape.named("warm-up");
        long end = timeOf(tape, "warming up");

        assertThat(looks(tape, end - 45_000, end))
                .allSatisfy(look ->
                        assertThat(look.restores).extracting(Restore::role).containsExactly(Role.WARMUP));
    }
}
