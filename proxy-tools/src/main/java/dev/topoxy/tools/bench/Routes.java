package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts and stops the routes that a benchmark compares. */
final class Routes {

    private static final String HAPROXY_LISTENER = "HAPROXY";

    private final Options options;
    private final Optional<Path> haproxy;
    private final Path directory;
    private final Optional<TlsRoutes> tls;
    private final Map<String, Integer> proxyPorts = new LinkedHashMap<>();
    private final int haproxyPort = FreePorts.one();

    Routes(Options options, Optional<Path> haproxy, Path directory) {
        this.options = options;
        this.haproxy = haproxy;
        this.directory = directory;
        boolean needsTls = Workloads.named(options.workloads()).stream().anyMatch(Workload::tls)
                || !Workloads.streams(options.workloads()).isEmpty();
        this.tls = needsTls ? Optional.of(new TlsRoutes(directory)) : Optional.empty();
        options.proxies().keySet().forEach(name -> proxyPorts.put(name, FreePorts.consecutive(CommandProxy.PORTS)));
    }

    /** Adds the listeners that the routes need. The spec must have all other listeners already. */
    ClusterSpec addTo(ClusterSpec spec) {
        ClusterSpec extended = spec.withAdvertisedListener(HAPROXY_LISTENER, "127.0.0.1:" + haproxyPort);
        for (Map.Entry<String, Integer> proxy : proxyPorts.entrySet()) {
            extended = extended.withAdvertisedListener(listener(proxy.getKey()), "127.0.0.1:" + proxy.getValue());
        }
        return tls.isPresent() ? tls.get().addTo(extended) : extended;
    }

    /** Returns the name of a listener, which must be in upper case, for the name of a proxy. */
    private String listener(String proxy) {
        return "PROXY" + new ArrayList<>(proxyPorts.keySet()).indexOf(proxy);
    }

    /** Runs an action with newly started proxies, so that no workload benefits from an earlier one. */
    void with(Workload workload, KafkaBroker broker, Consumer<List<BenchRoute>> action) {
        if (workload.tls()) {
            run(routes -> tls.orElseThrow().startTerminating(routes, broker, haproxy), action);
        } else {
            run(routes -> startPlaintext(routes, broker), action);
        }
    }

    /** Runs an action with newly started proxies that use TLS on both sides. */
    void withTlsOnBothSides(KafkaBroker broker, Consumer<List<BenchRoute>> action) {
        run(routes -> tls.orElseThrow().startReencrypting(routes, broker, haproxy, variants()), action);
    }

    private void run(Consumer<List<BenchRoute>> start, Consumer<List<BenchRoute>> action) {
        List<BenchRoute> routes = new ArrayList<>();
        try {
            start.accept(routes);
            List<BenchRoute> selected = routes.stream()
                    .filter(route -> options.selects(route.name()))
                    .toList();
            if (selected.isEmpty()) {
                throw new IllegalArgumentException(
                        "--routes " + options.routes() + " matches no route. Omit it to see all.");
            }
            action.accept(selected);
        } finally {
            routes.forEach(BenchRoute::close);
        }
    }

    /** Leaves out the variants that are not measured, because they would take processor time from the others. */
    private List<TopoxyVariant> variants() {
        return TopoxyVariant.all(options.baseline()).stream()
                .filter(variant -> options.selects("Topoxy " + variant.name()))
                .toList();
    }

    private void startPlaintext(List<BenchRoute> routes, KafkaBroker broker) {
        routes.add(new DirectRoute(broker.address()));
        haproxy.ifPresent(program -> routes.add(HaProxy.start(
                program, haproxyPort, broker.address(HAPROXY_LISTENER), Optional.empty(), false, directory)));
        variants().stream()
                .filter(TopoxyVariant::clientTls)
                .forEach(variant -> routes.add(variant.inFrontOf(broker.address(), directory)));
        options.proxies()
                .forEach((name, command) -> routes.add(CommandProxy.start(
                        name,
                        command,
                        proxyPorts.getOrDefault(name, 0),
                        broker.address(),
                        broker.address(listener(name)),
                        directory.resolve("proxy-" + name.replaceAll("\\W", "_") + ".log"))));
    }
}
