package dev.topoxy.testkit.harness;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.incident.DeclaredJobs;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A running proxy, and its API. */
record Proxy(ProxyProcess process, ProxyApi api) {

    /**
     * Starts a proxy with default settings, except for its store and the {@link DeclaredJobs}.
     *
     * @param store the section {@code topology.description}, or empty for the default
     * @param measuresThreads whether the proxy also requests the metrics of stream threads
     */
    static Proxy start(
            Optional<Path> otherRelease,
            String brokers,
            Mode mode,
            Optional<String> store,
            boolean measuresThreads,
            Map<String, String> environment,
            Path log) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.one();
        String yaml = """
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: %s
            """.formatted(brokers, listen)
                + store.map(section -> "    topology.description: " + section + "\n")
                        .orElse("")
                + (measuresThreads ? "    telemetry.accept.rocksdb.crash.risk: true\n" : "")
                + "mode: " + mode.name().toLowerCase(Locale.ROOT) + "\n"
                + DeclaredJobs.yaml()
                + "admin: {listen: " + admin + ", applications: all}\n";
        try {
            Files.deleteIfExists(log);
            Path config = Files.writeString(log.resolveSibling(log.getFileName() + ".yaml"), yaml);
            return new Proxy(
                    ProxyProcess.start(
                            otherRelease,
                            List.of("--config", config.toString()),
                            environment,
                            mode == Mode.VIEWER ? admin : listen,
                            log),
                    new ProxyApi(admin));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
