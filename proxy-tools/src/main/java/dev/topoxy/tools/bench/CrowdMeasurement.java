package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;

/**
 * Measures how long a gateway takes to serve a crowd of clients that connect at once to brokers that require SCRAM. The
 * gateway either authenticates for them with shared credentials, or passes their own through. A client is served when it
 * has a Metadata response, and retries until then.
 *
 * <p>Clients with their own credentials do not derive the salted password each time. Real ones do that on their own
 * machines, so it must not slow down the comparison here.
 */
final class CrowdMeasurement {

    static final String SHARED = ", shared credentials";
    static final String OWN = ", own credentials";

    private static final int CLIENTS = 1_500;
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;
    private static final String USER = "crowd";
    private static final String PASSWORD = "password-of-the-benchmark";
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String SHARED_UPSTREAM =
            ", upstream: {sasl: {sasl.mechanism: %s, sasl.username: %s, sasl.password: %s}}"
                    .formatted(MECHANISM.mechanismName(), USER, PASSWORD);

    private record Gateway(String name, boolean sharesCredentials, ProxyProcess proxy) {}

    private final Options options;
    private final Path directory;
    private final BenchResults samples;
    private byte[] saltedPassword = {};

    CrowdMeasurement(Options options, Path directory, BenchResults samples) {
        this.options = options;
        this.directory = directory;
        this.samples = samples;
    }

    /** Runs a round that is not counted, and then the others. The order alternates, so that it favors no gateway. */
    void run() throws IOException {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin().withScramUser(USER, PASSWORD))
                .withJvmArgs(List.of("-Xmx1g", "-XX:+UseG1GC"))
                // With the default of 50, the time would be that of TCP's retransmissions.
                .withProperty("socket.listen.backlog.size", String.valueOf(CLIENTS));
        Path own = Workspace.distribution();
        List<Gateway> gateways = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (KafkaCluster cluster = KafkaCluster.start(spec)) {
            gateways.add(start("Topoxy", own, false, cluster));
            gateways.add(start("Topoxy", own, true, cluster));
            if (options.baseline().isPresent()) {
                gateways.add(start(CommandProxy.BASELINE, options.baseline().get(), true, cluster));
            }
            for (int round = 0; round <= options.rounds(); round++) {
                for (Gateway gateway : gateways) {
                    measure(gateway, round, threads);
                }
                Collections.reverse(gateways);
            }
        } finally {
            threads.shutdownNow();
            gateways.forEach(gateway -> gateway.proxy.close());
        }
    }

    private Gateway start(String build, Path distribution, boolean sharesCredentials, KafkaCluster cluster)
            throws IOException {
        int port = FreePorts.consecutive(ProxyProcess.PORTS);
        String listen = "127.0.0.1:" + port;
        Files.createDirectories(directory);
        Path config = Files.writeString(
                directory.resolve("crowd-" + port + ".yaml"),
                "clusters: [{bootstrap.servers: '%s', listen: '%s'%s}]"
                        .formatted(cluster.bootstrap(), listen, sharesCredentials ? SHARED_UPSTREAM : ""));
        ProxyProcess proxy = ImageRuntime.start(
                distribution,
                List.of("--config", config.toString()),
                Map.of(),
                listen,
                directory.resolve("crowd-" + port + ".log"));
        return new Gateway(build + " gateway" + (sharesCredentials ? SHARED : OWN), sharesCredentials, proxy);
    }

    private void measure(Gateway gateway, int round, ExecutorService threads) throws IOException {
        Queue<RawClient> connections = new ConcurrentLinkedQueue<>();
        AtomicInteger attempts = new AtomicInteger();
        Phaser atOnce = new Phaser(CLIENTS + 1);
        CompletableFuture<?>[] clients = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> {
                            atOnce.arriveAndAwaitAdvance();
                            do {
                                attempts.incrementAndGet();
                            } while (!isServed(gateway, connections)
                                    && !Thread.currentThread().isInterrupted());
                        },
                        threads))
                .limit(CLIENTS)
                .toArray(CompletableFuture[]::new);
        long start = System.nanoTime();
        atOnce.arriveAndAwaitAdvance();
        CompletableFuture.allOf(clients)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        samples.add(new Sample(Workloads.CROWD, gateway.name, round, BenchMetric.SERVED_MILLIS, millis));
        samples.add(new Sample(Workloads.CROWD, gateway.name, round, BenchMetric.ATTEMPTS, attempts.get()));
        System.out.printf("crowd, round %d, %s: %d ms, %s attempts%n", round, gateway.name, millis, attempts);
        for (RawClient client : connections) {
            client.close();
        }
    }

    private boolean isServed(Gateway gateway, Queue<RawClient> connections) {
        try {
            RawClient client = RawClient.connect(gateway.proxy.bootstrap());
            connections.add(client);
            client.apiVersions(3);
            if (!gateway.sharesCredentials) {
                authenticate(client);
            }
            client.call(new MetadataRequestData().setTopics(List.of()), 12);
            return true;
        } catch (IOException e) {
            LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void authenticate(RawClient client) throws IOException, GeneralSecurityException {
        ScramFormatter formatter = new ScramFormatter(MECHANISM);
        client.call(new SaslHandshakeRequestData().setMechanism(MECHANISM.mechanismName()), 1);
        var first = new ClientFirstMessage(USER, formatter.secureRandomString(), Map.of());
        var challenge = new ServerFirstMessage(send(client, first.toBytes()));
        var proof = new ClientFinalMessage("n,,".getBytes(StandardCharsets.UTF_8), challenge.nonce());
        proof.proof(formatter.clientProof(saltedPassword(formatter, challenge), first, challenge, proof));
        send(client, proof.toBytes());
    }

    private synchronized byte[] saltedPassword(ScramFormatter formatter, ServerFirstMessage challenge)
            throws GeneralSecurityException {
        if (saltedPassword.length == 0) {
            saltedPassword = formatter.saltedPassword(PASSWORD, challenge.salt(), challenge.iterations());
        }
        return saltedPassword;
    }

    private static byte[] send(RawClient client, byte[] token) throws IOException {
        var response = client.call(new SaslAuthenticateRequestData().setAuthBytes(token), 2)
                .as(SaslAuthenticateResponseData.class);
        if (response.errorCode() != 0) {
            throw new IllegalStateException("The broker rejected the credentials: " + response.errorMessage());
        }
        return response.authBytes();
    }
}
