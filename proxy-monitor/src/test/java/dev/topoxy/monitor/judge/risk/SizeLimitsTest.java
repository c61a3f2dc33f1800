package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.Transactions;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SizeLimitsTest extends RiskFixture {

    private final long startMillis = time.getAsLong();

    @Override
    Instant wallTime() {
        return NOW.plusMillis(time.getAsLong() - startMillis);
    }

    private Problem tooLarge() {
        return tooLarge(NOW);
    }

    private Problem tooLarge(Instant last) {
        var target = new Failure.Target(Operation.WRITE, "invoices", OptionalInt.of(0), "", true);
        var source = new Failure.Source(ClientRole.PRODUCER, "", "shop-0", "10.0.0.1");
        Failure failure = new Failure(target, "MESSAGE_TOO_LARGE", "", source, last, last, last, 5, true);
        Application shop = Application.builder("shop", NOW)
                .errors(new GroupErrors(
                        List.of(failure),
                        List.of(),
                        Transactions.NONE,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of()))
                .build();
        diagnose(shop, 2);
        return checks.withTopicSettings(shop, Diagnosis.of(shop, true).get(0));
    }

    @Test
    void a_low_limit_is_named_with_the_command_that_raises_it() {
        brokers.configs.put("invoices", config("max.message.bytes=32768"));

        Problem problem = tooLarge();

        assertThat(problem.evidence()).contains("32,768 bytes");
        assertThat(problem.text()).as("the overview shows no command").doesNotContain("The command");
        assertThat(problem.command().orElseThrow()).endsWith("invoices --add-config max.message.bytes=1048588");
    }

    @Test
    void a_limit_that_was_raised_after_the_last_error_is_not_asked_for_again() {
        Instant lastError = NOW.minusSeconds(1);
        brokers.configs.put("invoices", config("max.message.bytes=32768"));
        tooLarge(lastError);
        brokers.configs.put("invoices", config("max.message.bytes=1048588"));
        time.advance(Duration.ofMinutes(1).toMillis());

        Problem problem = tooLarge(lastError);
        assertThat(problem.evidence()).contains("raised from 32,768 to 1,048,588 bytes");
        assertThat(problem.text()).contains("Start the application").doesNotContain("Raise");
        assertThat(problem.command()).isEmpty();

        assertThat(tooLarge(wallTime()).nextStep()).as("after another error").contains("Raise");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_restart_does_not_ask_for_a_raised_limit_again(boolean isRaisedWhileDown) {

        LastingRecords store = LastingRecords.likeFiles(clock);
        Instant lastError = NOW.minusSeconds(1);
        brokers.configs.put("invoices", config("max.message.bytes=32768"));
        Checkpoints checkpoints = restart(store);
        tooLarge(lastError);
        brokers.configs.put("invoices", config("max.message.bytes=1048588"));
        if (!isRaisedWhileDown) {
            time.advance(Duration.ofMinutes(1).toMillis());
            tooLarge(lastError);
            // What was said before the restart must not depend on another answer.
            brokers.whyUnavailable = Optional.of("No credentials.");
        }
        checkpoints.close(List.of("shop"));

        restart(store);

        assertThat(tooLarge(lastError).text())
                .contains("from 32,768 to 1,048,588 bytes")
                .doesNotContain("Raise");
    }

    private Checkpoints restart(LastingRecords store) {
        HeapShare share = HeapShare.unlimited();
        Fleet alone = Fleets.of(new GroupRegistry(share, clock::nanoTime, clock));
        Checkpoints checkpoints = new Checkpoints(alone, Mode.GATEWAY, share, Clocks.inline(clock));
        checks = checks(Mode.GATEWAY, share);
        checks.keepIn(checkpoints);
        checkpoints.storeIn(Optional.of(store));
        checkpoints.restore(List.of());
        return checkpoints;
    }

    @Test
    void a_raised_limit_may_have_failed_before_topoxy_has_noticed_it() {
        brokers.configs.put("invoices", config("max.message.bytes=32768"));
        tooLarge();
        brokers.configs.put("invoices", config("max.message.bytes=65536"));
        Instant nextError = wallTime();
        time.advance(Duration.ofMinutes(1).toMillis());

        Problem problem = tooLarge(nextError);

        assertThat(problem.evidence()).contains("is now 65,536 bytes");
        assertThat(problem.command().orElseThrow()).endsWith("max.message.bytes=1048588");
    }

    @Test
    void a_high_limit_is_not_lowered() {
        brokers.configs.put("invoices", config("max.message.bytes=5000000"));

        Problem problem = tooLarge();

        assertThat(problem.evidence()).contains("5,000,000 bytes");
        assertThat(problem.command().orElseThrow()).contains("--describe");
    }

    @Test
    void an_unknown_limit_is_left_alone() {
        brokers.whyUnavailable = Optional.of("No credentials.");

        Problem problem = tooLarge();

        assertThat(problem.text()).doesNotContain(" bytes");
        assertThat(problem.command().orElseThrow()).contains("--describe");
    }
}
