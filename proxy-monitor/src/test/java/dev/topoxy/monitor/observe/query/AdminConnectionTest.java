package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.client.KafkaAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests against a server that closes each connection, as a broker does with a client that lacks a login. */
@Tag("long")
class AdminConnectionTest {

    private final ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger attempts = new AtomicInteger();
    private final AdminConnection connection = new AdminConnection("main", () -> 0);

    AdminConnectionTest() throws IOException {
        connection.configure(Optional.of(KafkaAccess.plain("127.0.0.1:" + broker.getLocalPort())));
        new Thread(this::reject).start();
    }

    private void reject() {
        try {
            while (true) {
                broker.accept().close();
                attempts.incrementAndGet();
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    @AfterEach
    void stop() throws IOException {
        connection.close();
        broker.close();
    }

    @Test
    void the_setting_turns_it_off() {
        connection.configure(Optional.empty());
        assertThat(connection.admin()).isEmpty();
        assertThat(connection.whyUnavailable().orElseThrow()).contains("broker.queries");
        assertThat(attempts).hasValue(0);
    }

    @Test
    void brokers_that_ask_clients_for_a_login_are_not_tried_without_one() {
        connection.sawClient(SecurityProtocol.SASL_PLAINTEXT);
        assertThat(connection.admin()).isEmpty();
        assertThat(connection.whyUnavailable().orElseThrow()).contains("command.config");
        assertThat(attempts).hasValue(0);
    }

    @Test
    void the_separate_connection_does_not_blame_the_settings_with_which_the_first_one_works() {
        try (AdminConnection impatient = new AdminConnection("main", Duration.ofMillis(100), () -> 0)) {
            impatient.configure(Optional.of(KafkaAccess.plain("127.0.0.1:" + broker.getLocalPort())));
            assertThat(impatient.separate().admin()).isEmpty();
            assertThat(impatient.separate().whyUnavailable().orElseThrow()).doesNotContain("doctor");
            assertThat(impatient.whyUnavailable()).isEmpty();
        }
    }

    @Test
    void a_rejected_client_is_closed_and_waits_before_the_next_attempt() {
        for (int i = 0; i < 100; i++) {
            assertThat(connection.admin()).isEmpty();
        }
        assertThat(connection.isOpen()).isFalse();
        assertThat(connection.whyUnavailable().orElseThrow())
                .contains("topoxy doctor")
                .doesNotContain("credentials");
        assertThat(attempts.get()).isBetween(1, 10);
    }
}
