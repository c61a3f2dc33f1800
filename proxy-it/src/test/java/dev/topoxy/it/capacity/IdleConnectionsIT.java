package dev.topoxy.it.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.IdleConnections;
import dev.topoxy.testkit.process.CpuClock;
import dev.topoxy.testkit.process.ProcessStats;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the memory of many idle connections with 128 MB of heap for each thousand, plaintext and with TLS. Also checks that they
 * keep working and are closed when the proxy stops. {@code -Didle.connections=8000} is the maximum for 20,000 file
 * descriptors.
 */
class IdleConnectionsIT {

    private static final int CONNECTIONS = Integer.getInteger("idle.connections", 1000);
    private static final int HEAP_MB = Math.max(64, CONNECTIONS * 128 / 1000);
    private static final String OPTIONS = "-XX:+UseSerialGC -Xms16m -Xmx" + HEAP_MB + "m -XX:MaxDirectMemorySize=256m"
            + " -Xshare:auto -XX:NativeMemoryTracking=summary";
    private static final int MEASURED_SECONDS = 5;

    /**
     * Maximum resident memory of a TLS connection outside of the heap and direct memory, for the state of the cipher
     * and the certificate.
     */
    private static final int TLS_RSS_BYTES = 64 * 1024;

    @TempDir
    Path directory;

    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);

    @Test
    void idle_connections_use_little_memory_and_are_closed_gracefully() throws Exception {
        List<String> arguments = List.of("--bootstrap-servers", brokers(), "--listen", listen);
        measure("idle", arguments, Optional.empty());
    }

    @Test
    void idle_tls_connections_use_little_memory_and_are_closed_gracefully() throws Exception {
        SelfSigned key = SelfSigned.make(directory, "key", "CN=idle", "ip:127.0.0.1");
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            clusters:
              - bootstrap.servers: %s
                listen: %s
                tls: {ssl.keystore.location: %s, ssl.keystore.password: %s}
            """.formatted(
                        brokers(), listen, key.keystore(), SelfSigned.PASSWORD));
        SSLContext trusting = HttpClientTls.context(Optional.of(key.pem()), Optional.empty());
        double rssBytesEach = measure("idle TLS", List.of("--config", config.toString()), Optional.of(trusting));
        assertThat(rssBytesEach).isLessThan(TLS_RSS_BYTES);
    }

    private static String brokers() {
        return SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();
    }

    /** Returns the growth of the resident memory per connection. */
    private double measure(String kind, List<String> arguments, Optional<SSLContext> tls) throws Exception {
        Path log = Workspace.target("it").resolve(kind.replace(' ', '-') + "-connections.log");
        Files.deleteIfExists(log);
        double rssGrowth;
        try (ProxyProcess proxy = ProxyProcess.start(arguments, Map.of("TOPOXY_JVM_OPTS", OPTIONS), listen, log)) {
            long pid = proxy.jvm().pid();
            ProcessStats figures = new ProcessStats(pid);
            IdleConnections.open(listen, 200, tls).close();
            long bytesBefore = heapBytes(pid) + directBytes(pid);
            double rssBefore = figures.rssMebibytes();
            try (IdleConnections idle = IdleConnections.open(listen, CONNECTIONS, tls)) {
                long bytesEach = (heapBytes(pid) + directBytes(pid) - bytesBefore) / CONNECTIONS;
                rssGrowth = figures.rssMebibytes() - rssBefore;
                CpuClock clock = figures.startCpuClock();
                Thread.sleep(Duration.ofSeconds(MEASURED_SECONDS).toMillis());
                double cpu = clock.seconds() / MEASURED_SECONDS;
                idle.checkAlive();

                long begin = System.nanoTime();
                proxy.jvm().terminate();
                idle.awaitEnd();
                assertThat(proxy.jvm().exitCode(60)).isZero();
                System.out.printf(
                        Locale.ROOT,
                        "%d %s connections: %d bytes of heap and direct memory each, %.1f MiB more RSS, %.2f %% of a"
                                + " core, drained in %.1f s%n",
                        CONNECTIONS,
                        kind,
                        bytesEach,
                        rssGrowth,
                        100 * cpu,
                        (System.nanoTime() - begin) / 1e9);
                assertThat(bytesEach).isLessThan(10 * 1024);
                assertThat(cpu).as("processor usage in cores").isLessThan(0.05);
            }
        }
        assertThat(Files.readAllLines(log))
                .anyMatch(line -> line.contains("drained in "))
                .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        return rssGrowth * 1024 * 1024 / CONNECTIONS;
    }

    /** Returns the heap in use after a garbage collection. */
    private static long heapBytes(long pid) throws IOException, InterruptedException {
        return number(jcmd(pid, "GC.class_histogram"), "Total\\s+\\d+\\s+(\\d+)");
    }

    /** Returns the memory that Netty has allocated from the operating system. The JVM reports it as "Other". */
    private static long directBytes(long pid) throws IOException, InterruptedException {
        return 1024 * number(jcmd(pid, "VM.native_memory", "summary"), "Other \\(reserved=\\d+KB, committed=(\\d+)KB");
    }

    private static long number(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return Long.parseLong(matcher.group(1));
    }

    private static String jcmd(long pid, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
        builder.command().add(Long.toString(pid));
        builder.command().addAll(List.of(command));
        Process process = builder.redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }
}
