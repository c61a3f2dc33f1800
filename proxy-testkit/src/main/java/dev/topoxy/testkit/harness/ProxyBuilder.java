package dev.topoxy.testkit.harness;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes the configuration of one proxy for one cluster, and starts it on free ports. A setting is an entry of a YAML
 * map in flow style, such as {@code "topology.changes: allow-safe"}.
 */
public final class ProxyBuilder {

    private final Consumer<Proxy> onStart;
    private final int adminPort = FreePorts.one();
    private final String adminAddress = "127.0.0.1:" + adminPort;
    private final List<String> clusterSettings = new ArrayList<>();
    private final List<String> adminSettings = new ArrayList<>(List.of("listen: '" + adminAddress + "'"));
    private final StringBuilder sections = new StringBuilder();
    private boolean isViewer;
    private Map<String, String> variables = Map.of();
    private Optional<Path> otherRelease = Optional.empty();

    ProxyBuilder(String brokers, Consumer<Proxy> onStart) {
        this.onStart = onStart;
        clusterSettings.add("bootstrap.servers: '" + brokers + "'");
    }

    /** Returns a builder for a proxy that the caller stops. {@link TestEnvironment#newProxy} is the alternative. */
    public static ProxyBuilder inFrontOf(String brokers) {
        return new ProxyBuilder(brokers, proxy -> {});
    }

    public ProxyBuilder mode(Mode mode) {
        isViewer = mode == Mode.VIEWER;
        return section("mode: " + mode.name().toLowerCase(Locale.ROOT) + "\n");
    }

    /** Selects a description store that needs no settings: {@code memory} or {@code kafka}. */
    public ProxyBuilder store(String name) {
        return clusterSettings("topology.description: {group.streams.topology.description.class: " + name + "}");
    }

    /** Also requests the metrics of stream threads. */
    public ProxyBuilder threadMetrics() {
        return clusterSettings("telemetry.accept.rocksdb.crash.risk: true");
    }

    public ProxyBuilder clusterSettings(String... settings) {
        clusterSettings.addAll(List.of(settings));
        return this;
    }

    public ProxyBuilder adminSetting(String setting) {
        adminSettings.add(setting);
        return this;
    }

    /** Adds complete lines to the top level of the file. */
    public ProxyBuilder section(String yaml) {
        sections.append(yaml);
        return this;
    }

    public ProxyBuilder environmentVariables(Map<String, String> values) {
        variables = values;
        return this;
    }

    /** Runs an unpacked distribution instead of that of this build. */
    public ProxyBuilder release(Path distribution) {
        otherRelease = Optional.of(distribution);
        return this;
    }

    public int adminPort() {
        return adminPort;
    }

    /** Starts the proxy with an admin listener, and waits until it accepts connections. */
    public Proxy start(Path config, Path log) {
        section("admin: {" + String.join(", ", adminSettings) + "}\n");
        Proxy proxy = new Proxy(launch(config, log), new ProxyApi(adminAddress));
        onStart.accept(proxy);
        return proxy;
    }

    /** Like {@link #start}, but the file has no section {@code admin}, and the caller always stops the process. */
    public ProxyProcess startWithoutAdmin(Path config, Path log) {
        return launch(config, log);
    }

    private ProxyProcess launch(Path config, Path log) {
        // A viewer has no listener for clients.
        String listen = isViewer ? adminAddress : "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        if (!isViewer) {
            clusterSettings.add("listen: '" + listen + "'");
        }
        try {
            Files.writeString(config, "clusters: [{" + String.join(", ", clusterSettings) + "}]\n" + sections);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ProxyProcess.start(otherRelease, List.of("--config", config.toString()), variables, listen, log);
    }
}
