package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.broker.CheckResult.Cause;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.KeyKind;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestCa;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.TlsFixture;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.TlsProvider;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.core.tls.TlsSettings;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.OpenSsl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class BrokerCheckTest {

    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final byte[] HTTP_503 =
            "HTTP/1.1 503 Service Unavailable\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final List<ScriptedBroker> brokers = new ArrayList<>();
    private final EventLoopGroup eventLoop = ClassPreloader.transport().eventLoops(1);
    private final AtomicInteger hellos = new AtomicInteger();
    private TlsFixture fixture;
    private BrokerTlsSettings settings;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        fixture = new TlsFixture(directory);
        settings = fixture.broker(true);
    }

    @AfterEach
    void stopEventLoop() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @AfterEach
    void stopBrokers() throws IOException {
        for (ScriptedBroker broker : brokers) {
            broker.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void settings_that_cannot_work_fail_for_a_definite_reason(boolean withJdkProvider) throws IOException {
        useJdkProvider(withJdkProvider);

        assertDefinite(ofOtherCa(), Cause.UNTRUSTED_CERTIFICATE, "ssl.truststore.location");
        assertDefinite(
                with(fixture.ca.issue("CN=broker", "other.example"), socket -> {}),
                Cause.INVALID_CERTIFICATE,
                "not valid for this host");
        assertDefinite(
                with(fixture.ca.issue("CN=broker", Instant.now().minusSeconds(3600), "127.0.0.1"), socket -> {}),
                Cause.INVALID_CERTIFICATE,
                "expired");
        assertDefinite(
                trusted(socket -> socket.setNeedClientAuth(true)), Cause.REJECTED_BY_PEER, "ssl.keystore.location");
        assertDefinite(
                trusted(socket -> socket.setEnabledProtocols(new String[] {"TLSv1.2"})),
                Cause.REJECTED_BY_PEER,
                "protocol");
        assertDefinite(replying(new byte[] {21, 3, 3, 0, 2, 2, 40}), Cause.REJECTED_BY_PEER, "ssl.cipher.suites");
    }

    @Test
    void the_port_of_a_controller_is_a_definite_failure_whether_or_not_tls_is_set() throws IOException {
        HostPort controller = start(connection -> {
            int size = ByteBuffer.wrap(connection.readBytes(4)).getInt();
            if (size < 1000) {
                byte[] frame = ByteBuffer.allocate(4 + size)
                        .putInt(size)
                        .put(connection.readBytes(size))
                        .array();
                connection.send(BrokerResponses.ofController(new Request(frame)));
            }
        });

        assertDefinite(controller, Cause.PORT_OF_CONTROLLER, "KRaft controller");
        assertThat(causes(Optional.empty(), controller)).containsExactly(Cause.PORT_OF_CONTROLLER);
    }

    @Test
    void a_broker_that_responds_only_without_tls_is_a_definite_failure() throws IOException {
        assertDefinite(
                start(connection -> {
                    int size = ByteBuffer.wrap(connection.readBytes(4)).getInt();
                    if (size < 1000) {
                        connection.send(noVersions(
                                ByteBuffer.wrap(connection.readBytes(size)).getInt(4)));
                    }
                }),
                Cause.PORT_HAS_NO_TLS,
                "does not use TLS");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_that_an_outage_causes_is_definite(boolean withJdkProvider) throws IOException {
        useJdkProvider(withJdkProvider);
        HostPort internalError = replying(new byte[] {21, 3, 3, 0, 2, 2, 80});
        HostPort closeNotify = replying(new byte[] {21, 3, 3, 0, 2, 1, 0});
        HostPort closing = start(connection -> {});

        assertThat(causes(Optional.of(settings), down(), closing, internalError, closeNotify, replying(HTTP_503)))
                .containsExactly(Cause.UNREACHABLE, Cause.CLOSED, Cause.CLOSED, Cause.CLOSED, Cause.NOT_KAFKA)
                .noneMatch(Cause::isDefinite);
        assertThat(run(Duration.ofMillis(200), start(BrokerCheckTest::ignoreInput))
                        .map(failure -> failure.cause().isDefinite()))
                .contains(false);
    }

    @Test
    void without_tls_a_port_that_accepts_connections_is_not_enough() throws IOException {
        assertThat(causes(Optional.empty(), trusted(socket -> {}), replying(HTTP_503), start(connection -> {})))
                .containsExactly(Cause.PORT_HAS_TLS, Cause.NOT_KAFKA, Cause.CLOSED);
    }

    @Test
    void brokers_that_do_not_answer_hide_no_definite_failure() throws IOException {
        HostPort wrong = ofOtherCa();
        assertDefinite(wrong, Cause.UNTRUSTED_CERTIFICATE, "ssl.truststore.location");

        assertThat(run(Duration.ofSeconds(5), down(), start(BrokerCheckTest::ignoreInput), wrong)
                        .filter(failure -> failure.cause().isDefinite())
                        .map(Failed::broker))
                .contains(wrong);
    }

    @Test
    void a_wrong_ca_is_found_if_the_broker_needs_most_of_the_timeout_for_each_handshake() throws IOException {
        SSLContext context = fixture.context(TestCa.create().issue("CN=broker", "127.0.0.1"));
        // The first handshake of a JVM is slow on the broker's side too.
        assertDefinite(ofOtherCa(), Cause.UNTRUSTED_CERTIFICATE, "ssl.truststore.location");
        HostPort slow = start(plain -> {
            await().pollDelay(Duration.ofMillis(2300)).until(() -> true);
            respond(plain, context, socket -> {});
        });

        assertThat(run(Duration.ofSeconds(4), slow).map(Failed::cause)).contains(Cause.UNTRUSTED_CERTIFICATE);
    }

    @Test
    void a_port_without_tls_is_found_without_waiting_for_the_second_handshake() throws IOException {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        HostPort broker = start(connection -> {
            int size = ByteBuffer.wrap(connection.readBytes(4)).getInt();
            if (size < 1000) {
                connection.send(
                        noVersions(ByteBuffer.wrap(connection.readBytes(size)).getInt(4)));
                answered.complete(null);
            } else if (hellos.incrementAndGet() > 1) {
                answered.join();
            }
        });

        Optional<Failed> failure = run(Duration.ofSeconds(20), broker);
        answered.complete(null);

        assertThat(failure.map(Failed::cause)).contains(Cause.PORT_HAS_NO_TLS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_wrong_ca_is_found_with_one_handshake_although_every_second_connection_is_cut(int firstServed)
            throws IOException {
        assumeThat(OpenSsl.isAvailable()).isTrue();
        HostPort broker = servingOnly(TestCa.create(), KeyKind.P_256, number -> number % 2 == firstServed);

        assertDefinite(broker, Cause.UNTRUSTED_CERTIFICATE, "ssl.truststore.location");
        assertThat(hellos).hasValue(firstServed + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 100})
    void a_broker_that_serves_only_some_connections_decides_no_provider(int period) throws IOException {
        assumeThat(OpenSsl.isAvailable()).isTrue();
        for (IntPredicate serves :
                List.<IntPredicate>of(number -> number % period == 1, number -> number % period != 0)) {
            assertThat(check(servingOnly(fixture.ca, KeyKind.P_256, serves)))
                    .isInstanceOfSatisfying(
                            CheckResult.Responded.class,
                            responded -> assertThat(responded.provider()).isEmpty());
        }
    }

    @Test
    void a_rare_key_is_found_behind_a_load_balancer_with_a_dead_broker() throws IOException {
        assumeThat(OpenSsl.isAvailable()).isTrue();
        HostPort broker = servingOnly(fixture.ca, KeyKind.P_521, number -> number % 4 != 3);

        assertThat(check(broker))
                .isInstanceOfSatisfying(
                        CheckResult.Responded.class,
                        responded -> assertThat(responded.provider()).contains(TlsProvider.JDK));
    }

    @Test
    void the_first_client_is_served_if_the_check_at_the_start_has_found_a_rare_key() throws IOException {
        HostPort broker = with(fixture.ca.issue(KeyKind.P_521, "CN=broker", "127.0.0.1"), socket -> {});
        ClusterSettings cluster = cluster(broker);
        Map<String, CheckResult> checked = Map.of(cluster.name(), check(broker));

        try (var reloader = new TlsReloader();
                var unusedProxy = ProxyServer.start(
                        TestProxy.settings(),
                        TestProxy.HEAP,
                        List.of(cluster),
                        new BrokerTlsOwners(reloader, PATIENT),
                        new CredentialsOwners(),
                        checked);
                Wire client = Wire.to(cluster.listen().address().port())) {
            assertThat(client.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, 1, 1))
                            .next())
                    .isPresent();
        }
    }

    @Test
    void a_refused_connection_is_reported_without_the_system_call() throws IOException {
        assertThat(run(PATIENT, down()).orElseThrow().reason()).startsWith("Connection refused");
    }

    @Test
    void one_broker_that_responds_ends_the_check() throws IOException {
        assertThat(run(
                        Duration.ofHours(1),
                        ofOtherCa(),
                        down(),
                        start(BrokerCheckTest::ignoreInput),
                        trusted(socket -> {})))
                .isEmpty();
    }

    @Test
    void a_check_leaves_no_connection_open() throws IOException {
        assertThat(run(PATIENT, trusted(socket -> {}), start(BrokerCheckTest::ignoreInput)))
                .isEmpty();

        assertThat(brokers.get(0).accepted()).isOne();
        await().until(() -> brokers.stream().allMatch(broker -> broker.open() == 0));
    }

    @Test
    void changed_files_only_pass_once_a_broker_has_responded_with_them() throws IOException {
        BrokerTls changed = BrokerTls.loadOnce("test", settings);

        assertThatThrownBy(() -> changedFilesCheck(down()).run(changed)).hasMessageContaining("Connection refused");
        assertThatThrownBy(() -> changedFilesCheck(ofOtherCa()).run(changed))
                .hasMessageContaining("not signed by a CA");
        assertThatCode(() -> changedFilesCheck(trusted(socket -> {})).run(changed))
                .doesNotThrowAnyException();
    }

    @Test
    void a_hundred_checks_of_changed_files_leave_no_thread_behind() throws IOException {
        ChangedTlsFilesCheck check = changedFilesCheck(trusted(socket -> {}));
        check.run(BrokerTls.loadOnce("test", settings));
        int threads = Thread.activeCount();

        for (int change = 0; change < 100; change++) {
            check.run(BrokerTls.loadOnce("test", settings));
        }

        await().untilAsserted(() -> assertThat(Thread.activeCount()).isLessThan(threads + 10));
    }

    @Test
    void time_in_which_the_proxy_itself_is_busy_does_not_use_up_the_timeout() throws Exception {
        Duration timeout = Duration.ofMillis(400);
        long idleNanos = eventLoop
                .submit(() -> {
                    CompletableFuture<Void> expired = BrokerCheck.afterIdleTime(eventLoop, timeout);
                    Thread.sleep(2 * timeout.toMillis());
                    long idleSince = System.nanoTime();
                    return expired.thenApply(done -> System.nanoTime() - idleSince);
                })
                .get()
                .get();

        assertThat(idleNanos).isGreaterThan(timeout.toNanos() / 2);
    }

    /** Only the JDK's provider can restrict the cipher suites of TLS 1.3. */
    private void useJdkProvider(boolean withJdkProvider) {
        List<String> suites = withJdkProvider ? List.of("TLS_AES_128_GCM_SHA256") : List.of();
        settings = new BrokerTlsSettings(
                new TlsSettings(List.of(), settings.tls().trust(), List.of("TLSv1.3"), suites), true);
    }

    private static ChangedTlsFilesCheck changedFilesCheck(HostPort broker) {
        return new ChangedTlsFilesCheck(List.of(broker), List::of, PATIENT);
    }

    private ClusterSettings cluster(HostPort broker) throws IOException {
        ClusterSettings plain =
                TestProxy.cluster("main", List.of(broker), TestProxy.freePorts(2), connection -> List.of());
        var upstream = new UpstreamSettings(List.of(broker), Optional.of(settings), Optional.empty(), false);
        return new ClusterSettings(
                plain.name(), plain.listen(), upstream, plain.maxConnections(), plain.features(), plain.listener());
    }

    private void assertDefinite(HostPort broker, Cause cause, String reason) throws IOException {
        Failed failure = run(PATIENT, broker).orElseThrow();
        assertThat(failure.reason()).containsIgnoringCase(reason);
        assertThat(failure.cause()).as(failure.reason()).isEqualTo(cause).matches(Cause::isDefinite);
    }

    private Optional<Failed> run(Duration timeout, HostPort... servers) throws IOException {
        return new BrokerCheck("test", Optional.of(settings), timeout)
                .any(List.of(servers))
                .failure();
    }

    private static List<Cause> causes(Optional<BrokerTlsSettings> tls, HostPort... servers) throws IOException {
        List<CheckResult> results =
                new BrokerCheck("test", tls, PATIENT).each(List.of(servers), new ApiVersionsRequestData(), (short) 0);
        return results.stream()
                .map(result -> result.failure().orElseThrow().cause())
                .toList();
    }

    private CheckResult check(HostPort broker) throws IOException {
        return new BrokerCheck("test", Optional.of(settings), PATIENT).any(List.of(broker));
    }

    /** Starts a broker that numbers its TLS connections from 0, and cuts those that it does not serve. */
    private HostPort servingOnly(TestCa ca, KeyKind key, IntPredicate serves) throws IOException {
        SSLContext context = fixture.context(ca.issue(key, "CN=broker", "127.0.0.1"));
        hellos.set(0);
        return start(plain -> {
            byte[] first = plain.readBytes(1);
            if (first[0] != 0 && serves.test(hellos.getAndIncrement())) {
                Wire secured = new Wire(
                        context.getSocketFactory().createSocket(plain.socket(), new ByteArrayInputStream(first), true));
                secured.send(noVersions(new Request(secured.read()).correlationId()));
                ignoreInput(secured);
            }
        });
    }

    private HostPort replying(byte[] reply) throws IOException {
        return start(connection -> {
            connection.readBytes(1);
            connection.send(reply);
            ignoreInput(connection);
        });
    }

    private static HostPort down() throws IOException {
        return new HostPort("127.0.0.1", TestProxy.freePorts(1).get(0));
    }

    private HostPort ofOtherCa() throws IOException {
        return with(TestCa.create().issue("CN=broker", "127.0.0.1"), socket -> {});
    }

    private HostPort trusted(Consumer<SSLSocket> options) throws IOException {
        return with(fixture.ca.issue("CN=broker", "127.0.0.1"), options);
    }

    private HostPort with(TestCa.Issued key, Consumer<SSLSocket> options) throws IOException {
        SSLContext context = fixture.context(key);
        return start(plain -> respond(plain, context, options));
    }

    private static void respond(Wire plain, SSLContext context, Consumer<SSLSocket> options) throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain.socket(), "client", 0, true);
        socket.setUseClientMode(false);
        options.accept(socket);
        Wire secured = new Wire(socket);
        secured.send(noVersions(new Request(secured.read()).correlationId()));
        ignoreInput(secured);
    }

    /** Returns an ApiVersions response of version 0 with an empty list. */
    private static byte[] noVersions(int correlationId) {
        return ByteBuffer.allocate(14).putInt(10).putInt(correlationId).array();
    }

    private static void ignoreInput(Wire connection) throws IOException {
        connection.socket().getInputStream().readAllBytes();
    }

    private HostPort start(ScriptedBroker.Script script) throws IOException {
        ScriptedBroker broker = ScriptedBroker.withScript(script);
        brokers.add(broker);
        return broker.address();
    }
}
