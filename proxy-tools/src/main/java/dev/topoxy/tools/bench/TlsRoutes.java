package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.process.ProcessStats;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Routes that use TLS between the client and the first hop, with or without TLS from a proxy to the broker. */
final class TlsRoutes {

    private static final String DIRECT_LISTENER = "TLS";
    private static final String HAPROXY_LISTENER = "HAPROXYTLS";
    private static final String REENCRYPTED_LISTENER = "REENCRYPTED";
    private static final String NETTY_LISTENER = "NETTY";
    private static final String KEY = "bench";

    private final int haproxyPort = FreePorts.one();
    private final int reencryptingPort = FreePorts.one();
    private final int nettyPort = FreePorts.one();
    private final Path directory;
    private final SelfSigned key;

    TlsRoutes(Path directory) {
        this.directory = directory;
        this.key = SelfSigned.make(directory, KEY, "CN=bench", "dns:localhost,ip:127.0.0.1");
    }

    /** Adds the listeners that these routes need. */
    ClusterSpec addTo(ClusterSpec spec) {
        ClusterSpec extended = spec.withListener(DIRECT_LISTENER)
                .withAdvertisedListener(HAPROXY_LISTENER, "127.0.0.1:" + haproxyPort)
                .withAdvertisedListener(REENCRYPTED_LISTENER, "127.0.0.1:" + reencryptingPort)
                .withAdvertisedListener(NETTY_LISTENER, "127.0.0.1:" + nettyPort);
        Map<String, String> protocols = new LinkedHashMap<>();
        for (String plain : List.of(KafkaBroker.CONTROLLER, KafkaBroker.INTERNAL, KafkaBroker.CLIENT)) {
            protocols.put(plain, "PLAINTEXT");
        }
        extended.advertisedListeners().keySet().forEach(name -> protocols.put(name, "PLAINTEXT"));
        for (String listener : List.of(DIRECT_LISTENER, REENCRYPTED_LISTENER, NETTY_LISTENER)) {
            protocols.put(listener, "SSL");
            String prefix = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".ssl.keystore.";
            extended = extended.withProperty(prefix + "location", key.keystore().toString())
                    .withProperty(prefix + "type", "PKCS12")
                    .withProperty(prefix + "password", SelfSigned.PASSWORD);
        }
        List<String> pairs = new ArrayList<>();
        protocols.forEach((listener, protocol) -> pairs.add(listener + ":" + protocol));
        return extended.withProperty("listener.security.protocol.map", String.join(",", pairs));
    }

    /** Starts proxies with a plaintext connection to the broker, and adds each route when it is ready. */
    void startTerminating(List<BenchRoute> routes, KafkaBroker broker, Optional<Path> haproxy) {
        routes.add(secured(new DirectRoute(broker.address(DIRECT_LISTENER))));
        haproxy.ifPresent(program -> routes.add(secured(HaProxy.start(
                program, haproxyPort, broker.address(HAPROXY_LISTENER), Optional.of(key.pem()), false, directory))));
        routes.add(secured(topoxy(broker.address())));
    }

    /** Starts proxies with TLS to the broker, and adds each route when it is ready. */
    void startReencrypting(
            List<BenchRoute> routes, KafkaBroker broker, Optional<Path> haproxy, List<TopoxyVariant> variants) {
        String address = broker.address(DIRECT_LISTENER);
        routes.add(secured(new DirectRoute(address)));
        haproxy.ifPresent(program -> routes.add(secured(HaProxy.start(
                program,
                reencryptingPort,
                broker.address(REENCRYPTED_LISTENER),
                Optional.of(key.pem()),
                true,
                directory))));
        routes.add(secured(NettyRelay.start(nettyPort, broker.address(NETTY_LISTENER), key.pem(), directory)));
        for (TopoxyVariant variant : variants) {
            String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            Path config = allFeatures(variant, listen, address);
            BenchRoute route = variant.start(config, listen, directory);
            routes.add(variant.clientTls() ? secured(route) : route);
        }
    }

    /**
     * Writes a configuration that turns on what the defaults leave off, except for exports to other servers. Discovery is
     * not meant for sidecars.
     */
    private Path allFeatures(TopoxyVariant variant, String listen, String broker) {
        String forClients = "tls: {ssl.keystore.location: '%s', ssl.keystore.password: %s}"
                .formatted(key.keystore(), SelfSigned.PASSWORD);
        return write(variant.fileName(), """
            admin:
              listen: 127.0.0.1:%d
            clusters:
              - bootstrap.servers: %s
                listen: %s
                discover: %s
                topology.changes: allow
                %s
                %s
                upstream:
                  tls:
                    ssl.truststore.location: %s
                    ssl.truststore.password: %s
            """.formatted(
                        FreePorts.one(),
                        broker,
                        listen,
                        variant.profile().equals(TopoxyRoute.DEFAULT_PROFILE),
                        variant.monitoring() ? "" : "monitor.applications: false",
                        variant.clientTls() ? forClients : "",
                        key.truststore(),
                        SelfSigned.PASSWORD));
    }

    private BenchRoute topoxy(String broker) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = write("topoxy-tls", """
            clusters:
              - bootstrap.servers: %s
                listen: %s
                tls:
                  ssl.keystore.location: %s
                  ssl.keystore.password: %s
            """.formatted(broker, listen, key.keystore(), SelfSigned.PASSWORD));
        return new TopoxyRoute(
                TopoxyRoute.DEFAULT_PROFILE,
                ImageRuntime.withConfig(config, listen, directory.resolve("topoxy-tls.log")));
    }

    private Path write(String name, String yaml) {
        try {
            return Files.writeString(directory.resolve(name + ".yaml"), yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BenchRoute secured(BenchRoute route) {
        return new Secured(
                route,
                Map.of(
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PKCS12",
                        "ssl.truststore.location",
                        key.truststore().toString(),
                        "ssl.truststore.password",
                        SelfSigned.PASSWORD));
    }

    private record Secured(BenchRoute route, Map<String, String> clientProperties) implements BenchRoute {
        @Override
        public String name() {
            return route.name();
        }

        @Override
        public String bootstrap() {
            return route.bootstrap();
        }

        @Override
        public Optional<ProcessStats> process() {
            return route.process();
        }

        @Override
        public void close() {
            route.close();
        }
    }
}
