package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.ProcessStats;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.util.List;
import java.util.Optional;

/**
 * The Topoxy distribution.
 *
 * @param variant its {@code --profile}, and what else sets it apart
 */
record TopoxyRoute(String variant, ProxyProcess proxy) implements BenchRoute {

    static final String DEFAULT_PROFILE = "gateway";
    static final String SIDECAR = "sidecar";
    static final List<String> PROFILES = List.of(DEFAULT_PROFILE, SIDECAR);
    static final String MONITORING_OFF = ", monitoring off";

    @Override
    public String name() {
        return "Topoxy " + variant;
    }

    @Override
    public String bootstrap() {
        return proxy.bootstrap();
    }

    @Override
    public Optional<ProcessStats> process() {
        return Optional.of(new ProcessStats(proxy.jvm().pid()));
    }

    @Override
    public void close() {
        proxy.close();
    }
}
