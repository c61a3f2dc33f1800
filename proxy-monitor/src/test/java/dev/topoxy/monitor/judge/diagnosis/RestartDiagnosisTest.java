package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class RestartDiagnosisTest {

    private final SimulatedGroup shop = new SimulatedGroup("shop");

    /** Lets an instance run, end, and stay away. */
    private void run(int process, int threads, int seconds, int backoff) {
        List<Origin> members = IntStream.rangeClosed(1, threads)
                .mapToObj(thread -> shop.start(process, thread))
                .toList();
        shop.pass(seconds);
        members.forEach(shop::leave);
        shop.pass(backoff);
    }

    private Problem leading() {
        assertThat(shop.problems()).isNotEmpty();
        return shop.problems().get(0);
    }

    @Test
    void the_third_restart_without_progress_names_the_offset_and_the_command() {
        shop.getStuck(0);
        shop.pass(10);
        run(1, 1, 3, 20);
        run(2, 1, 3, 40);
        assertThat(shop.found).noneMatch(problem -> problem.kind() == Kind.RESTART_LOOP);

        shop.start(3, 1);

        assertThat(leading().title())
                .isEqualTo("Restarted 3 times without getting past offset 939 of payments, partition 0");
        assertThat(leading().offset()).hasValue(939);
        assertThat(leading().command()).isPresent().isEqualTo(ShellCommand.SHOW_RECORDS.with("payments", 0, 939, 100));
    }

    @Test
    void a_loop_leads_during_a_long_backoff() {
        shop.getStuck(0, 1);
        shop.pass(10);
        for (int process = 1; process <= 5; process++) {
            run(process, 1, 3, 300);
        }
        assertThat(shop.problems()).extracting(Problem::kind).containsExactly(Kind.RESTART_LOOP, Kind.STOPPED);
        assertThat(leading().title()).startsWith("Restarted 5 times");
        assertThat(leading().text()).contains("also stands at offset 939 of payments, partition 1");
    }

    @Test
    void the_threads_of_an_instance_count_once_also_if_it_keeps_its_process_id() {
        shop.getStuck(0);
        shop.pass(10);
        run(1, 8, 0, 10);
        run(1, 8, 1, 10);
        assertThat(shop.problems()).isEmpty();
        run(1, 8, 3, 10);
        assertThat(leading().title()).startsWith("Restarted 3 times");
    }

    @Test
    void threads_that_are_replaced_are_no_restarts() {
        Origin thread = shop.start(1, 1);
        shop.pass(60);
        shop.getStuck(0);
        shop.pass(60);
        for (int replacement = 1; replacement <= 4; replacement++) {
            shop.pass(3);
            Origin next = shop.start(1, 1 + replacement % 2);
            shop.leave(thread);
            thread = next;
        }
        assertThat(leading().kind()).isEqualTo(Kind.THREAD_LOOP);
        assertThat(leading().title()).startsWith("Threads were replaced 4 times without getting past offset 939");
    }

    @Test
    void short_runs_with_progress_are_a_loop_until_one_lasts() {
        run(1, 2, 20, 10);
        run(2, 2, 15, 20);
        assertThat(shop.found).isEmpty();
        run(3, 2, 20, 40);
        assertThat(leading().title()).isEqualTo("localhost (00000003) keeps restarting");

        shop.start(4, 1);
        shop.pass(20);
        assertThat(leading().kind()).isEqualTo(Kind.RESTART_LOOP);
        shop.pass(45);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void an_instance_that_is_killed_every_few_minutes_is_in_a_loop() {
        for (int process = 1; process <= 3; process++) {
            Origin member = shop.start(process, 1);
            shop.pass(300);
            shop.kill(member);
            shop.pass(65);
        }
        assertThat(leading().kind()).isEqualTo(Kind.RESTART_LOOP);
    }

    @Test
    void rolling_restarts_and_scaling_are_no_loops() {
        List<Origin> instances = new ArrayList<>(List.of(shop.start(1, 1), shop.start(2, 1), shop.start(3, 1)));
        int process = 3;
        for (int round = 0; round < 6; round++) {
            shop.pass(30);
            for (int i = 0; i < instances.size(); i++) {
                shop.leave(instances.get(i));
                shop.pass(5);
                instances.set(i, shop.start(++process, 1));
                shop.pass(10);
            }
            run(++process, 1, 40, 30);
        }
        assertThat(shop.found).isEmpty();
    }

    /** With the classic protocol, no task runs until the sessions of the closed instances are over. */
    @Test
    void a_fast_rolling_restart_without_a_commit_is_no_loop() {
        shop.getStuck(0);
        for (int process = 1; process <= 6; process++) {
            shop.pass(5);
            shop.start(process, 1);
        }
        shop.pass(20);
        assertThat(shop.found).isEmpty();
    }

    @Test
    void restarts_before_the_records_began_to_wait_do_not_count() {
        for (int process = 1; process <= 4; process++) {
            run(process, 1, 200, 5);
        }
        shop.start(5, 1);
        shop.pass(60);
        shop.getStuck(0);
        shop.pass(20);
        assertThat(shop.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"STREAMS, 1", "CLASSIC, 0"})
    void a_silent_member_has_ended_once_its_instance_runs_again_unless_it_may_wait(Protocol protocol, int loops) {
        shop.protocol = protocol;
        shop.getStuck(0);
        shop.pass(10);
        run(1, 1, 3, 5);
        Origin second = shop.start(2, 1);
        shop.pass(3);
        shop.kill(second);
        shop.pass(3);
        shop.start(3, 1);
        shop.pass(15);
        assertThat(shop.found).isEmpty();

        shop.pass(3);
        assertThat(shop.problems())
                .hasSize(loops)
                .allMatch(problem -> problem.title().startsWith("Restarted 3 times"));
    }

    @Test
    void the_third_restart_is_named_if_the_last_commit_was_lost_with_its_sidecar() {
        run(1, 1, 60, 10);
        Origin restarted = shop.start(2, 1);
        shop.pass(8);
        shop.getStuck(0);
        shop.pass(1);
        shop.leave(restarted);
        shop.pass(10);
        run(3, 1, 9, 10);
        shop.start(4, 1);

        assertThat(leading().title()).startsWith("Restarted 3 times without getting past offset 939");
    }

    @Test
    void old_restarts_are_no_loop_when_the_offsets_seem_to_have_stood_still_since_before_them() {
        Origin thread = shop.start(1, 1);
        shop.pass(60);
        shop.getStuck(0);
        shop.pass(5);
        for (int process = 2; process <= 5; process++) {
            run(process, 1, 3, 5);
        }
        assertThat(leading().kind()).isEqualTo(Kind.RESTART_LOOP);
        shop.leave(thread);
        shop.pass(600);

        assertThat(shop.problems()).extracting(Problem::kind).containsExactly(Kind.STOPPED);
    }

    @Test
    void a_loop_ends_for_good_when_the_application_gets_past_its_record() {
        shop.getStuck(0);
        shop.pass(10);
        for (int process = 1; process <= 3; process++) {
            run(process, 1, 20, 20);
        }
        shop.start(4, 1);
        assertThat(leading().kind()).isEqualTo(Kind.RESTART_LOOP);

        shop.recover();
        shop.found.clear();
        shop.pass(5);
        shop.getStuck(0);
        shop.pass(35);
        shop.recover();
        shop.pass(60);
        assertThat(shop.found).isEmpty();
    }

    @Test
    void a_job_that_runs_every_minute_is_in_no_loop() {
        shop.protocol = Protocol.CONSUMER;
        shop.kind = GroupKind.CONSUMER;
        for (int run = 0; run < 10; run++) {
            Origin job = shop.start("consumer-shop-1", Optional.empty());
            shop.pass(10);
            shop.leave(job);
            shop.pass(50);
        }
        assertThat(shop.found).isEmpty();
    }

    @Test
    void no_record_is_blamed_for_runs_that_end_before_they_fetch() {
        Instant since = shop.now;
        shop.offsets = () -> {
            PartitionOffsets waiting = Offsets.partition("payments", 0, 939, 2_000, since, shop.now);
            return Offsets.group(new PartitionBuilder(waiting.name(), waiting.state())
                    .commit(waiting.commit())
                    .backlog(waiting.backlog())
                    .fetchedAt(Optional.of(since))
                    .build());
        };
        shop.pass(10);
        for (int process = 1; process <= 3; process++) {
            run(process, 1, 3, 20);
        }

        assertThat(leading().title()).isEqualTo("Restarted 3 times");
        assertThat(leading().offset()).isEmpty();
        assertThat(leading().command()).isEmpty();
    }

    /** Kafka Streams removes its oldest thread, and gives a new one the lowest free number. */
    @ParameterizedTest
    @CsvSource({"4, true", "4, false", "1, false", "0, true", "0, false"})
    void threads_that_are_added_and_removed_are_no_loop(int overlap, boolean recordsWait) {
        Origin oldest = shop.start(1, 1);
        if (recordsWait) {
            shop.getStuck(0);
        }
        for (int round = 1; round <= 7; round++) {
            shop.pass(4);
            Origin added = shop.start(1, 1 + round % 2);
            shop.pass(overlap);
            shop.leave(oldest);
            oldest = added;
        }

        assertThat(shop.found).isEmpty();
    }
}
