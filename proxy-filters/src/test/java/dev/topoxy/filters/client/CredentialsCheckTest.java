package dev.topoxy.filters.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.ClientPlugins;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.client.CredentialsCheck.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialsCheckTest {

    private static final HostPort FIRST = new HostPort("first", 9092);
    private static final HostPort SECOND = new HostPort("second", 9092);

    private final AtomicLong now = new AtomicLong();
    private final Queue<Runnable> afterPause = new ConcurrentLinkedQueue<>();
    private final FakeBrokers brokers = new FakeBrokers();
    private Path file;
    private Credentials credentials;
    private CredentialsCheck check;

    private static final class FakeBrokers implements CredentialsCheck.Brokers {

        /** The password that each running broker accepts. */
        final Map<HostPort, String> passwords = new ConcurrentHashMap<>(Map.of(FIRST, "old", SECOND, "old"));

        final AtomicInteger checks = new AtomicInteger();
        final AtomicInteger attempts = new AtomicInteger();

        @Override
        public List<HostPort> addresses() {
            checks.incrementAndGet();
            return List.of(FIRST, SECOND);
        }

        @Override
        public boolean isReachable(HostPort broker) {
            return passwords.containsKey(broker);
        }

        @Override
        public Outcome authenticate(HostPort broker, Map<String, Object> sasl) {
            attempts.incrementAndGet();
            return sasl.toString().contains("\"" + passwords.get(broker) + "\"") ? Outcome.ACCEPTED : Outcome.FAILED;
        }

        void accept(String password) {
            passwords.putAll(Map.of(FIRST, password, SECOND, password));
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("password"), "old");
        var settings = new LoginSettings.Password("PLAIN", "me", Secret.fromFile(file));
        credentials = new Credentials(new Credentials.Key(settings, "first", false), now::get);
        assertThat(passwordInUse()).contains("old");
        check = new CredentialsCheck(credentials, now::get, afterPause::add);
    }

    private String passwordInUse() throws IOException {
        return credentials.inUse().clientSettings().toString();
    }

    /** Lets the time pass, while no client does anything. */
    private void waitUntil(Callable<Boolean> condition) {
        await().until(() -> {
            Optional.ofNullable(afterPause.poll()).ifPresent(task -> {
                now.addAndGet(CredentialsCheck.PAUSE.toNanos());
                task.run();
            });
            return condition.call();
        });
    }

    private void awaitChecks(int count) {
        int before = brokers.checks.get();
        waitUntil(() -> brokers.checks.get() >= before + count);
    }

    @Test
    void a_client_waits_while_the_password_is_rejected_but_not_for_an_outage() throws IOException {
        waitUntil(check.requestAndAwait(brokers)::isDone);

        brokers.accept("new");
        var usable = check.requestAndAwait(brokers);
        awaitChecks(3);
        assertThat(usable).isNotDone();

        Files.writeString(file, "new");
        waitUntil(usable::isDone);
        assertThat(passwordInUse()).contains("new");
    }

    @Test
    void one_failure_is_followed_up_until_the_file_is_right_also_across_an_outage() throws IOException {
        brokers.accept("newer");
        check.request(brokers);
        awaitChecks(2);
        brokers.passwords.clear();
        awaitChecks(3);

        brokers.accept("newer");
        Files.writeString(file, "newer");

        waitUntil(() -> credentials.generation() == 1);
        assertThat(passwordInUse()).contains("newer");
    }

    @Test
    void a_change_during_an_outage_is_used_afterwards_although_the_old_password_still_works() throws IOException {
        Files.writeString(file, "");
        check.request(brokers);
        awaitChecks(2);
        brokers.passwords.clear();
        Files.writeString(file, "newer");
        awaitChecks(2);
        brokers.accept("newer");

        waitUntil(() -> check.generation() > 0);

        assertThat(passwordInUse()).contains("newer");
    }

    @Test
    void checks_end_with_the_last_lease() {
        var settings = new LoginSettings.Password("PLAIN", "me", Secret.of("wrong"));
        CredentialsOwners.Lease lease =
                new CredentialsOwners().lease("store", new Credentials.Key(settings, "first", false));
        runOneCheck(lease.credentials(), brokers);

        lease.close();
        now.addAndGet(Duration.ofHours(1).toNanos());
        afterPause.remove().run();
        awaitEndOfCheck();

        assertThat(brokers.checks).hasValue(1);
    }

    @Test
    void clients_are_woken_when_the_brokers_accept_the_same_credentials_again() {
        brokers.accept("other");
        check.request(brokers);
        awaitChecks(2);
        assertThat(check.generation()).isZero();

        brokers.accept("old");

        waitUntil(() -> check.generation() > 0);
    }

    @Test
    void a_broker_that_rejects_everything_and_a_wrong_file_replace_no_client() throws IOException {
        brokers.passwords.put(SECOND, "unknown");
        Files.writeString(file, "wrong");

        check.request(brokers);
        awaitChecks(5);

        assertThat(check.generation()).isZero();
        assertThat(passwordInUse()).contains("old");
    }

    /** Counts the logins, and fails them like a token endpoint that rejects the client secret. */
    public static final class RejectingIssuer implements AuthenticateCallbackHandler {
        private static final AtomicInteger requests = new AtomicInteger();

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) throws IOException {
            requests.incrementAndGet();
            throw new IOException("invalid_client");
        }

        @Override
        public void close() {}
    }

    @Test
    void a_check_asks_for_one_token_for_each_version_however_many_brokers_there_are() throws IOException {
        var settings = new LoginSettings.Written(
                "OAUTHBEARER",
                Map.of("sasl.login.callback.handler.class", Secret.of(RejectingIssuer.class.getName())),
                ClientPlugins.NONE);
        try (var first = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var second = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String servers = "127.0.0.1:" + first.getLocalPort() + ",127.0.0.1:" + second.getLocalPort();
            Map<String, Object> client = Map.of("bootstrap.servers", servers, "security.protocol", "SASL_PLAINTEXT");

            runOneCheck(
                    new Credentials(new Credentials.Key(settings, servers, false)),
                    new AuthenticationProbe(ClientPlugins.NONE, () -> client));
        }

        assertThat(RejectingIssuer.requests)
                .as("the version in use, and its renewal")
                .hasValue(2);
    }

    @Test
    void a_check_does_not_repeat_rejected_credentials_on_a_broker() {
        brokers.accept("other");

        runOneCheck(credentials, brokers);

        assertThat(brokers.attempts).as("one for each broker, and one renewal").hasValue(3);
    }

    private void runOneCheck(Credentials checked, CredentialsCheck.Brokers addresses) {
        new CredentialsCheck(checked, now::get, afterPause::add).request(addresses);
        awaitEndOfCheck();
    }

    private static void awaitEndOfCheck() {
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("credentials-check")));
    }

    /** Lets the time pass while a client keeps failing. */
    private void failFor(Duration time) {
        for (long i = 0; i < time.dividedBy(CredentialsCheck.PAUSE); i++) {
            now.addAndGet(CredentialsCheck.PAUSE.toNanos());
            check.request(brokers);
            awaitEndOfCheck();
        }
    }

    @Test
    void a_wrong_password_is_tried_less_than_once_a_minute_and_a_corrected_one_at_once() throws IOException {
        brokers.accept("newer");
        failFor(Duration.ofMinutes(10));
        brokers.attempts.set(0);

        failFor(Duration.ofMinutes(10));
        assertThat(brokers.attempts).hasValueBetween(5, 7);

        Files.writeString(file, "newer");
        failFor(CredentialsCheck.PAUSE);
        assertThat(passwordInUse()).contains("newer");
    }

    @Test
    void a_password_that_the_brokers_learn_late_wakes_the_clients_within_two_minutes() {
        brokers.accept("other");
        failFor(Duration.ofMinutes(10));
        int attempts = brokers.attempts.get();
        while (brokers.attempts.get() == attempts) {
            failFor(CredentialsCheck.PAUSE);
        }

        brokers.accept("old");
        failFor(Duration.ofMinutes(2));

        assertThat(check.generation()).isPositive();
    }

    @Test
    void a_broker_that_rejects_everything_does_not_slow_down_the_checks_of_the_others() {
        brokers.passwords.put(SECOND, "unknown");

        failFor(CredentialsCheck.PAUSE.multipliedBy(8));

        assertThat(brokers.checks).hasValue(8);
    }

    @Test
    void a_broker_that_closes_the_connection_has_rejected_the_credentials_unlike_one_that_is_down() throws Exception {
        Map<String, Object> sasl = credentials.inUse().clientSettings();
        AuthenticationProbe probe;
        HostPort broker;
        try (var server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            broker = new HostPort(server.getInetAddress().getHostAddress(), server.getLocalPort());
            Map<String, Object> client =
                    Map.of("bootstrap.servers", broker.toString(), "security.protocol", "SASL_PLAINTEXT");
            probe = new AuthenticationProbe(ClientPlugins.NONE, () -> client);
            new Thread(() -> closeAfterFirstByte(server)).start();

            assertThat(probe.authenticate(broker, sasl)).isEqualTo(Outcome.FAILED);
        }

        await().until(() -> probe.authenticate(broker, sasl) == Outcome.UNKNOWN);
    }

    private static void closeAfterFirstByte(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                int unused = socket.getInputStream().read();
            } catch (IOException closed) {
                // The test has ended, or the probe has hung up.
            }
        }
    }
}
