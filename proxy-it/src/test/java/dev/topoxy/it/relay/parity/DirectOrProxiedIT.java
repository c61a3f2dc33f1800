package dev.topoxy.it.relay.parity;

import static dev.topoxy.core.address.BrokerProblem.Kind.BOOTSTRAP_MOVED;
import static dev.topoxy.core.address.BrokerProblem.Kind.LOGIN_FAILED;
import static dev.topoxy.core.address.BrokerProblem.Kind.LOOP;
import static dev.topoxy.core.address.BrokerProblem.Kind.NO_PORT;
import static dev.topoxy.core.address.BrokerProblem.Kind.OTHER_CLUSTER;
import static dev.topoxy.core.address.BrokerProblem.Kind.UNREACHABLE;
import static dev.topoxy.it.relay.parity.Fault.BOOTSTRAP;
import static dev.topoxy.it.relay.parity.Fault.BROKEN;
import static dev.topoxy.it.relay.parity.Fault.NAME;
import static dev.topoxy.it.relay.parity.Fault.NEW;
import static dev.topoxy.it.relay.parity.Fault.OLD;
import static dev.topoxy.it.relay.parity.Fault.REPOINTED;
import static dev.topoxy.it.relay.parity.Fault.TWO_ADDRESSES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.core.address.BrokerProblem;
import dev.topoxy.it.relay.parity.Fault.Outcome;
import dev.topoxy.it.relay.parity.FaultStage.Producers;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.proxy.CommandScreen;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays each fault to a producer that connects directly, and to one behind the proxy. Their records must end up alike,
 * unless the row says why the proxy is worse. Most rows run at the same time, because they mostly wait.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DirectOrProxiedIT {

    /** The JDK enables it by default, and BoringSSL does not know it. */
    private static final String RARE_CIPHER = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384";

    private static final String ONE_CLUSTER_PER_PORT =
            "a node's port leads to one cluster, and running clients come first";

    private static final Duration MAX_EXTRA_CLOSING = Duration.ofSeconds(3);
    private static final List<String> HARMED_BY_METRICS = List.of("3.7.0", "3.7.1", "3.8.0");

    /** The versions of Kafka Streams that the row about closing tries. */
    private static final String CLOSING_VERSIONS =
            System.getProperty("topoxy.closing.versions", "3.7.1," + KafkaArtifacts.V4_4);

    /** Only the rows whose name has a match are played. */
    private static final Pattern ROWS = Pattern.compile(System.getProperty("topoxy.faults", ""));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private SharedSetup setup;

    private List<Fault> faults() {
        Certificates certificates = setup.certificates();
        return List.of(
                new Fault(
                                "the bootstrap address is switched, and a new client starts beside a running one",
                                DirectOrProxiedIT::startAfterSwitch)
                        .withKafkaStore()
                        .alsoWithLibrdkafka()
                        .blockedByProxyBecause(ONE_CLUSTER_PER_PORT)
                        .reportedAs(OTHER_CLUSTER, "restart Topoxy"),
                new Fault("the bootstrap address is switched, and a new client replaces the running one", stage -> {
                            Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                            Front old = bothClusters(stage);
                            Producers first = stage.startAndAwait();
                            bootstrap.switchTo(stage.newCluster());
                            stage.stop(first);
                            Producers next = stage.start();
                            assertWaitUntilStopOf(old, stage, List.of(next));
                            return next;
                        })
                        .withKafkaStore(),
                new Fault(
                                "two gateways share an address, one has a client, and the bootstrap address is switched",
                                stage -> {
                                    Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                                    Front old = bothClusters(stage);
                                    stage.balanceOver(0);
                                    stage.stop(stage.startAndAwait());
                                    stage.balanceOver(1);
                                    stage.startAndAwait();
                                    stage.balanceOver(0, 1);
                                    bootstrap.switchTo(stage.newCluster());
                                    List<Producers> next = new ArrayList<>();
                                    while (next.size() < 10) {
                                        next.add(stage.start());
                                    }
                                    assertWaitUntilStopOf(old, stage, next);
                                    return next.get(0);
                                })
                        .withTwoGateways(),
                new Fault("a forgotten bootstrap server is of another cluster, and the old one pauses", stage -> {
                            Front old = stage.at(OLD, stage.oldCluster());
                            Producers running = stage.startAndAwait();
                            stage.at(NEW, stage.newCluster());
                            old.pause(Duration.ofSeconds(15));
                            // New clients begin with each bootstrap server in turn.
                            List<Producers> next = List.of(stage.start(), stage.start());
                            stage.awaitProgress(
                                    next.get(0).proxied(), next.get(1).proxied());
                            assertThat(next).noneMatch(each -> stage.isInNewCluster(each.proxied()));
                            assertThat(problems(stage.name, BOOTSTRAP_MOVED)).isZero();
                            return running;
                        })
                        .bootstrappedAt(OLD, NEW),
                new Fault("the bootstrap name is pointed at a cluster that does not respond yet", stage -> {
                            Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                            stage.at(OLD, stage.oldCluster());
                            Producers running = stage.startAndAwait();
                            bootstrap.stop();
                            // While the name keeps its address, the known broker stands in.
                            stage.awaitProgress(stage.start().proxied());
                            setup.repointTo(NEW);
                            Producers next = stage.start();
                            stage.awaitProgress(running.direct(), running.proxied());
                            stage.awaitProgress(running.direct(), running.proxied());
                            assertThat(stage.outcome(next.proxied())).isEqualTo(Outcome.NOWHERE);
                            return next;
                        })
                        .bootstrappedAt(REPOINTED)
                        .endsIn(Outcome.NOWHERE)
                        .reportedAs(UNREACHABLE, "check that the broker runs"),
                new Fault("both clusters are bootstrap servers, and four new clients start", stage -> {
                            bothClusters(stage);
                            Producers first = stage.startAndAwait();
                            for (int i = 0; i < 4; i++) {
                                stage.startAndAwait();
                            }
                            return first;
                        })
                        .withKafkaStore()
                        .bootstrappedAt(OLD, NEW)
                        .reportedAs(OTHER_CLUSTER, "Correct bootstrap.servers"),
                new Fault("the bootstrap address is switched, and the old cluster stops", stage -> {
                            Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                            Front old = bothClusters(stage);
                            Producers first = stage.startAndAwait();
                            bootstrap.switchTo(stage.newCluster());
                            bootstrap.cutConnections();
                            old.stop();
                            return first;
                        })
                        .withKafkaStore()
                        .endsIn(Outcome.BOTH_CLUSTERS),
                new Fault("the old cluster goes silent, its name is switched, and a new client starts", stage -> {
                            failOver(stage);
                            Producers next = stage.start();
                            stage.awaitFailover(next);
                            FaultStage.awaitThat("the store's topic in the new cluster", stage::isStoreInNewCluster);
                            return next;
                        })
                        .withKafkaStore(),
                new Fault("both clusters are bootstrap servers of a proxy with the kafka store", stage -> {
                            Front old = stage.at(OLD, stage.oldCluster());
                            // The store is already retrying. An attempt that has missed the first cluster must end.
                            old.awaitFirstClient();
                            stage.at(NEW, stage.newCluster());
                            stage.awaitStore();
                            Producers first = stage.startAndAwait();
                            assertThat(stage.isStoreInOldCluster()).isTrue();
                            assertThat(stage.isStoreInNewCluster()).isFalse();
                            return first;
                        })
                        .bootstrappedAt(OLD, NEW)
                        .withKafkaStore(),
                new Fault("the primary is down until the store has started on a standby with the same id", stage -> {
                            stage.at(NEW, stage.newCluster());
                            FaultStage.awaitThat("the store's topic in the standby", stage::isStoreInNewCluster);
                            stage.at(OLD, stage.oldCluster());
                            return stage.startAndAwait();
                        })
                        .bootstrappedAt(OLD, NEW)
                        .withSameClusterId()
                        .withKafkaStore(),
                new Fault("each connection takes four seconds to start, as in a sidecar without CPU", stage -> {
                            stage.at(OLD, Front.after(Duration.ofSeconds(4), stage.oldCluster()));
                            Producers first = stage.start();
                            stage.awaitStore();
                            return first;
                        })
                        .allAt(OLD)
                        .withKafkaStore(),
                new Fault("the cluster is replaced at the same address", stage -> {
                            Front broker = stage.at(OLD, stage.oldCluster());
                            Producers first = stage.startAndAwait();
                            broker.switchTo(stage.newCluster());
                            broker.cutConnections();
                            return first;
                        })
                        .withKafkaStore()
                        .allAt(OLD)
                        .alsoWithLibrdkafka()
                        .endsIn(Outcome.BOTH_CLUSTERS),
                new Fault("the cluster is replaced behind an ingress with TLS", stage -> {
                            Front ingress = stage.tlsAt(OLD, socket -> {}, stage.oldCluster());
                            Producers first = stage.startAndAwait();
                            ingress.switchTo(stage.newCluster());
                            ingress.cutConnections();
                            return first;
                        })
                        .withKafkaStore()
                        .allAt(NAME)
                        .withTls(Map.of())
                        .endsIn(Outcome.BOTH_CLUSTERS),
                new Fault("all addresses are switched while the old cluster serves a client", stage -> {
                            Front broker = stage.at(OLD, stage.oldCluster());
                            stage.startAndAwait();
                            broker.switchTo(stage.newCluster());
                            stage.repairWith(() -> broker.switchTo(stage.oldCluster()));
                            return stage.start();
                        })
                        .withKafkaStore()
                        .allAt(OLD)
                        .blockedByProxyBecause(ONE_CLUSTER_PER_PORT)
                        .reportedAs(OTHER_CLUSTER, "restart Topoxy"),
                new Fault("the bootstrap server stops, and connections to the broker are cut", stage -> {
                            Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                            Front broker = stage.at(OLD, stage.oldCluster());
                            Producers first = stage.startAndAwait();
                            bootstrap.stop();
                            broker.cutConnections();
                            return first;
                        })
                        .withKafkaStore(),
                new Fault("the broker gets a new address, which idle clients miss", stage -> {
                            Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
                            Front before = stage.at(OLD, stage.oldCluster());
                            Producers first = stage.startAndAwait();
                            stage.at(NEW, stage.movedBroker());
                            // As in a rolling restart, a known address announces the new one.
                            before.switchTo(stage.movedBroker());
                            stage.refreshMetadata();
                            bootstrap.switchTo(stage.movedBroker());
                            bootstrap.cutConnections();
                            before.stop();
                            return first;
                        })
                        .withMovingBroker()
                        .withKafkaStore(),
                new Fault("the first bootstrap server answers no SYN", stage -> {
                            stage.withoutSynAckAt(BROKEN);
                            stage.at(OLD, stage.oldCluster());
                            return stage.start();
                        })
                        .bootstrappedAt(BROKEN, OLD)
                        .alsoWithLibrdkafka(),
                new Fault("the first of a name's two addresses accepts and closes", stage -> {
                            stage.at(BROKEN, Front.CLOSES);
                            stage.at(OLD, stage.oldCluster());
                            return stage.start();
                        })
                        .allAt(TWO_ADDRESSES)
                        .alsoWithLibrdkafka(),
                new Fault("the first of a name's two addresses answers no SYN", stage -> {
                            stage.withoutSynAckAt(BROKEN);
                            stage.at(OLD, stage.oldCluster());
                            return stage.start();
                        })
                        .allAt(TWO_ADDRESSES)
                        .alsoWithLibrdkafka(),
                new Fault(
                                "the first of a name's two addresses never responds, and the client gives up early",
                                stage -> {
                                    stage.at(BROKEN, Front.NEVER_RESPONDS);
                                    stage.at(OLD, stage.oldCluster());
                                    return stage.start(Map.of("request.timeout.ms", "4000"));
                                })
                        .allAt(TWO_ADDRESSES),
                new Fault("the broker advertises localhost with the proxy's own port", stage -> {
                            stage.at(BOOTSTRAP, stage.oldCluster());
                            return stage.start();
                        })
                        .advertised("localhost")
                        .endsIn(Outcome.NOWHERE)
                        .reportedAs(LOOP, "own address"),
                new Fault("nothing listens at the broker's address", stage -> {
                            stage.at(BOOTSTRAP, stage.oldCluster());
                            return stage.start();
                        })
                        .endsIn(Outcome.NOWHERE)
                        .reportedAs(UNREACHABLE, "check that the broker runs"),
                new Fault("the node ids 1001 and 1123 get the same automatic port", stage -> {
                            assertThat(CommandScreen.of("ping", "--bootstrap-server", stage.proxyAddress()))
                                    .contains("node 1001", "node 1123", "set brokers.ports")
                                    .endsWith("exit 1");
                            return stage.start();
                        })
                        .withTwoNodes()
                        .blockedByProxyBecause("a node's port must be the same in all proxies, and after a restart")
                        .reportedAs(NO_PORT, "set brokers.ports"),
                new Fault("the broker's name ends with a dot, behind an ingress that routes by SNI", stage -> {
                            stage.tlsAt(OLD, socket -> {}, onlyFor(NAME, stage.oldCluster()));
                            return stage.start();
                        })
                        .allAt(NAME + ".")
                        .withTls(Map.of()),
                new Fault("the broker trusts only the second key in the keystore", stage -> {
                            stage.tlsAt(OLD, socket -> socket.setNeedClientAuth(true), stage.oldCluster());
                            return stage.start();
                        })
                        .allAt(NAME)
                        .withTls(certificates.keystoreWithTwoKeys()),
                new Fault("the broker has only a rare cipher suite", DirectOrProxiedIT::withRareCipher)
                        .allAt(NAME)
                        .withTls(Map.of())
                        .alsoAskingDoctor(),
                new Fault("the broker has only a rare cipher suite, which is set", DirectOrProxiedIT::withRareCipher)
                        .allAt(NAME)
                        .withTls(Map.of("ssl.cipher.suites", RARE_CIPHER)),
                new Fault("the broker's certificate has a P-521 key", showing(certificates.p521.keystore()))
                        .allAt(NAME)
                        .withTls(Certificates.trusting(certificates.p521))
                        .withKafkaStore()
                        .alsoAskingDoctor(),
                new Fault("the CA's certificate has an Ed25519 key", showing(certificates.signedByEd25519))
                        .allAt(NAME)
                        .withTls(Certificates.trusting(certificates.ed25519))
                        .alsoAskingDoctor(),
                new Fault("the client's certificate has an Ed25519 key", stage -> {
                            stage.tlsAt(OLD, socket -> socket.setNeedClientAuth(true), stage.oldCluster());
                            return stage.start();
                        })
                        .allAt(NAME)
                        .withTls(Certificates.presenting(certificates.ed25519.keystore()))
                        .alsoAskingDoctor(),
                new Fault("the broker's certificate is from an unknown CA", showing(certificates.signedByEd25519))
                        .allAt(NAME)
                        .withTls(Map.of())
                        .endsIn(Outcome.NOWHERE)
                        .reportedAs(LOGIN_FAILED, "ssl.truststore.location")
                        .alsoAskingDoctor(),
                new Fault("a router reads once, and shows another certificate if the name is missing", stage -> {
                            SSLContext named = certificates.serverContext(certificates.server.keystore());
                            SSLContext other = certificates.serverContext(certificates.signedByEd25519);
                            stage.at(OLD, Front.readingOnce(named, other, stage.oldCluster()));
                            return stage.start();
                        })
                        .allAt(NAME)
                        .withTls(Map.of())
                        .alsoAskingDoctor(),
                new Fault("an application closes", DirectOrProxiedIT::closeEachVersion)
                        .allAt(OLD)
                        .monitored()
                        .timed(),
                // This row waits longest for timeouts. It is the last one, so that the doctors and the timed row do not
                // wait for it.
                new Fault("the old cluster goes silent, and its name is switched", stage -> {
                            Producers running = failOver(stage);
                            stage.awaitFailover(running);
                            return running;
                        })
                        .withKafkaStore()
                        .endsIn(Outcome.BOTH_CLUSTERS));
    }

    private static Producers closeEachVersion(FaultStage stage) throws Exception {
        stage.at(OLD, stage.oldCluster());
        Producers producers = stage.startAndAwait();
        for (String version : CLOSING_VERSIONS.split(",", -1)) {
            Closing closing = Closing.measure(version, stage, producers);
            if (closing.extraTime().compareTo(MAX_EXTRA_CLOSING) > 0) {
                // A pause of the machine does not repeat itself, but a client's bug does.
                closing = Closing.measure(version, stage, producers);
            }
            assertThat(closing.extraTime()).as(version).isLessThanOrEqualTo(MAX_EXTRA_CLOSING);
            assertThat(closing.wasAskedForMetrics())
                    .as(version + " is asked for metrics")
                    .isEqualTo(!HARMED_BY_METRICS.contains(version));
        }
        return producers;
    }

    /** Points the bootstrap address at the new cluster, and returns new producers. The running ones must stay. */
    private static Producers startAfterSwitch(FaultStage stage) throws Exception {
        Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
        bothClusters(stage);
        Producers running = stage.startAndAwait();
        bootstrap.switchTo(stage.newCluster());
        Producers next = stage.start();
        stage.awaitProgress(next.direct(), running.direct(), running.proxied());
        assertThat(stage.outcome(running.proxied())).isEqualTo(Outcome.ONE_CLUSTER);
        return next;
    }

    /**
     * Checks that new producers reach neither cluster through the proxy, and that each gateway says so. Then stops the old
     * cluster, which lets them all into the new one, where the direct producers are.
     */
    private void assertWaitUntilStopOf(Front old, FaultStage stage, List<Producers> next) throws Exception {
        for (Producers each : next) {
            FaultStage.awaitThat("records of " + each, () -> stage.isInNewCluster(each.direct()));
        }
        // Each takes over a second, which is how long a gateway waits before it looks for its cluster.
        for (int i = 0; i < 4; i++) {
            stage.awaitProgress(next.get(0).direct());
        }
        assertThat(next).extracting(each -> stage.outcome(each.proxied())).containsOnly(Outcome.NOWHERE);
        for (String gateway : stage.gateways()) {
            assertReported(gateway, new Fault.Report(BOOTSTRAP_MOVED, "restart Topoxy"));
        }
        assertThat(setup.readiness().body()).contains(stage.address(BOOTSTRAP) + " leads to another", "restart Topoxy");

        old.stop();

        next.forEach(stage::awaitFailover);
        assertThat(next)
                .flatMap(each -> stage.outcome(each.direct()), each -> stage.outcome(each.proxied()))
                .containsOnly(Outcome.ONE_CLUSTER);
    }

    /** Makes both clusters reachable at the addresses that they advertise. Returns the old one's. */
    private static Front bothClusters(FaultStage stage) throws IOException {
        stage.at(NEW, stage.newCluster());
        return stage.at(OLD, stage.oldCluster());
    }

    /** Drops all packets to the old cluster, and points its name at the new one. Returns the running producers. */
    private static Producers failOver(FaultStage stage) throws Exception {
        Front bootstrap = stage.at(BOOTSTRAP, stage.oldCluster());
        Front old = bothClusters(stage);
        // The Java client only returns to its bootstrap servers if it needs metadata while it backs off from all
        // brokers. On a busy machine, either producer can miss the default of 50 ms, and lose a connection timeout.
        Producers running = stage.startAndAwait(Map.of("reconnect.backoff.ms", "1500"));
        bootstrap.freeze();
        stage.at(BOOTSTRAP, stage.newCluster());
        stage.dropPacketsAt(OLD, old);
        return running;
    }

    private static Front.Behavior onlyFor(String serverName, Front.Behavior route) {
        return client -> {
            SSLSocket socket = (SSLSocket) client;
            socket.startHandshake();
            if (((ExtendedSSLSession) socket.getSession())
                    .getRequestedServerNames()
                    .contains(new SNIHostName(serverName))) {
                route.serve(client);
            }
        };
    }

    private static Fault.Script showing(Path keystore) {
        return stage -> {
            stage.tlsAt(OLD, keystore, socket -> {}, stage.oldCluster());
            return stage.start();
        };
    }

    private static Producers withRareCipher(FaultStage stage) throws Exception {
        stage.tlsAt(OLD, socket -> socket.setEnabledCipherSuites(new String[] {RARE_CIPHER}), stage.oldCluster());
        return stage.start();
    }

    @BeforeAll
    void prepare(@TempDir Path directory) throws Exception {
        setup = new SharedSetup(directory);
    }

    @AfterAll
    void stop() throws Exception {
        threads.shutdownNow();
        setup.stop();
    }

    @TestFactory
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    List<DynamicTest> the_proxy_is_never_worse_without_a_reason() throws Exception {
        List<Fault> chosen = faults().stream()
                .filter(fault -> ROWS.matcher(fault.name).find())
                .toList();
        return setup.start(chosen).stream().map(this::begin).toList();
    }

    private DynamicTest begin(FaultStage stage) {
        String name = stage.name + ", " + stage.library + ": " + stage.fault.name
                + stage.fault
                        .worseBecause
                        .map(reason -> " (worse: " + reason + ")")
                        .orElse("");
        if (!setup.has(stage.library)) {
            return DynamicTest.dynamicTest(name, () -> assumeTrue(false, "Needs root, and python3-confluent-kafka"));
        }
        if (stage.fault.asksDoctor) {
            Future<?> played = threads.submit(() -> {
                play(stage);
                return null;
            });
            // One doctor runs at a time, after the rows above have ended, so that it does not slow them down.
            return DynamicTest.dynamicTest(name, () -> {
                try (stage) {
                    played.get();
                    stage.assertDoctorExitsWith(stage.fault.proxied == Outcome.NOWHERE ? 1 : 0);
                }
            });
        }
        Callable<?> row = () -> {
            try (stage) {
                play(stage);
            }
            return null;
        };
        return DynamicTest.dynamicTest(name, stage.fault.timed ? row::call : threads.submit(row)::get);
    }

    private void play(FaultStage stage) throws Exception {
        Fault fault = stage.fault;
        Producers producers = fault.script.play(stage);
        awaitOutcome(stage, producers.direct(), fault.directly);
        awaitOutcome(stage, producers.proxied(), fault.proxied);
        if (fault.report.isPresent()) {
            assertReported(stage.name, fault.report.get());
        }
        assertThat(stage.outcome(producers.direct())).as("directly").isEqualTo(fault.directly);
        assertThat(stage.outcome(producers.proxied())).as("through the proxy").isEqualTo(fault.proxied);
        if (fault.kafkaStore) {
            stage.repair();
            stage.assertStoresDescriptions();
        }
    }

    private static void awaitOutcome(FaultStage stage, String topic, Outcome expected) {
        if (expected == Outcome.BOTH_CLUSTERS) {
            FaultStage.awaitThat("records of " + topic + " in both clusters", () -> stage.outcome(topic) == expected);
        }
        if (expected != Outcome.NOWHERE) {
            stage.awaitProgress(topic);
        }
    }

    private void assertReported(String cluster, Fault.Report report) throws Exception {
        FaultStage.awaitThat(
                report.kind() + " in the metrics of " + cluster, () -> problems(cluster, report.kind()) > 0);
        HttpResponse<String> readiness = setup.readiness();
        assertThat(readiness.statusCode()).isEqualTo(200);
        assertThat(readiness.body())
                .contains("degraded", "{\"condition\":\"broker addresses of " + cluster + "\",\"ok\":false");
        FaultStage.awaitThat("a warning", () -> !warnings(cluster, report).isEmpty());
        assertThat(warnings(cluster, report)).hasSize(1);
    }

    private double problems(String cluster, BrokerProblem.Kind kind) throws Exception {
        return setup.metrics()
                .sum("topoxy_broker_problems", cluster, kind.name().toLowerCase(Locale.ROOT));
    }

    private List<String> warnings(String cluster, Fault.Report report) throws IOException {
        return setup.proxyLog().stream()
                .filter(line -> line.contains(" WARN ") && line.contains(cluster) && line.contains(report.fix()))
                .toList();
    }
}
