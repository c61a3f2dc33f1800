package dev.topoxy.core.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectFailuresTest {

    private static final HostPort A = HostPort.parse("a:9092");
    private static final HostPort B = HostPort.parse("b:9092");
    private static final HostPort C = HostPort.parse("c:9092");
    private static final BrokerProblem REFUSED = new BrokerProblem(BrokerProblem.Kind.UNREACHABLE, "refused");

    private long nanos;
    private final ConnectFailures failures = new ConnectFailures(() -> ++nanos);

    private List<HostPort> order() {
        return failures.failedLast(List.of(A, B, C), address -> address);
    }

    @Test
    void failed_addresses_are_tried_last_until_they_respond_or_the_failure_is_old() {
        failures.failed(B);
        failures.failed(A);
        assertThat(order()).containsExactly(C, B, A);
        failures.responded(B);
        assertThat(order()).containsExactly(B, C, A);
        nanos += Duration.ofMinutes(6).toNanos();
        assertThat(order()).containsExactly(A, B, C);
    }

    @Test
    void a_problem_is_new_only_once_and_lasts_while_clients_meet_it() {
        assertThat(failures.report(A, REFUSED)).isTrue();
        for (int i = 0; i < 5; i++) {
            nanos += Duration.ofSeconds(40).toNanos();
            assertThat(failures.report(A, REFUSED)).isFalse();
        }
        assertThat(failures.problems()).containsExactly(REFUSED);
        nanos += Duration.ofSeconds(61).toNanos();
        assertThat(failures.problems()).isEmpty();
    }

    @Test
    void a_response_ends_a_problem() {
        failures.report(A, REFUSED);
        failures.responded(A);
        assertThat(failures.problems()).isEmpty();
    }
}
