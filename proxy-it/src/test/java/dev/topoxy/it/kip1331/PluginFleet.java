package dev.topoxy.it.kip1331;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;

/** Three proxies in front of one broker. To save processes, each serves it once for every {@link Setup}. */
final class PluginFleet implements AutoCloseable {

    static final int SIZE = 3;
    static final String NOT_STORED = "status 1";
    static final Duration PLUGIN_EXPIRY = Duration.ofSeconds(6);

    private static final String PLUGINS = "dev.topoxy.productplugin.SharedPlugins";

    /** Where the proxies keep descriptions. */
    enum Setup {
        BASE_CLASS("ByGroup", false),
        BASE_CLASS_WITH_COPY("ByGroup", true),
        KIP("ById", false),
        KIP_WITH_COPY("ById", true),
        KAFKA_4_4("ByEpoch", false),
        KAFKA_4_4_WITH_COPY("ByEpoch", true),
        KAFKA_STORE("", false);

        final String plugin;
        final boolean hasCopy;

        Setup(String plugin, boolean hasCopy) {
            this.plugin = plugin;
            this.hasCopy = hasCopy;
        }

        boolean extendsBaseClass() {
            return plugin.equals("ByGroup");
        }

        /** Returns whether the description follows a change that keeps the topics. */
        boolean keepsNewest() {
            return extendsBaseClass() || this == KAFKA_STORE;
        }

        /** Returns the name of the cluster in the proxies. */
        String cluster() {
            return "fleet-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Path directory;
    private final List<ProxyProcess> proxies = new ArrayList<>();
    private final List<String> adminAddresses = new ArrayList<>();
    private final Map<Setup, List<String>> addresses = new EnumMap<>(Setup.class);
    private final HttpClient http = HttpClient.newHttpClient();

    PluginFleet(KafkaCluster cluster, Path directory) throws IOException {
        this.directory = directory;
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        TestPluginJar.built(
                PLUGINS, plugins.resolve("shared.jar"), Objects.requireNonNull(System.getProperty("java.class.path")));
        for (int proxy = 0; proxy < SIZE; proxy++) {
            adminAddresses.add("127.0.0.1:" + FreePorts.one());
            StringBuilder yaml = new StringBuilder("admin.listen: " + adminAddresses.get(proxy) + "\nclusters:\n");
            for (Setup setup : Setup.values()) {
                String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
                addresses.computeIfAbsent(setup, any -> new ArrayList<>()).add(listen);
                yaml.append("""
                          - name: %s
                            bootstrap.servers: %s
                            listen: %s
                            monitor.applications: false
                            topology.description: {plugins.directory: %s, %s}
                        """.formatted(setup.cluster(), cluster.bootstrap(), listen, plugins, store(setup)));
            }
            Path config = Files.writeString(directory.resolve(proxy + ".yaml"), yaml);
            String listen = address(Setup.KAFKA_STORE, proxy);
            Path log = Workspace.target("logs").resolve("plugin-fleet-" + proxy + ".log");
            // The first proxy runs as the archive does, and the others as the image does.
            proxies.add(
                    proxy == 0
                            ? ProxyProcess.withConfig(config, listen, log)
                            : ImageRuntime.withConfig(config, listen, log));
        }
    }

    private String store(Setup setup) throws IOException {
        String topic = "topic: %s-topologies, fleet.topic: ''".formatted(setup.cluster());
        String backoff = "push.backoff.ms: 500, push.backoff.max.ms: 2000";
        if (setup == Setup.KAFKA_STORE) {
            return "group.streams.topology.description.class: kafka, plugin.config: {%s, %s, expiry.ms: 15000}"
                    .formatted(topic, backoff);
        }
        return "group.streams.topology.description.class: '%s$%s', plugin.config: {directory: %s, %s, expiry.ms: %d}%s"
                .formatted(
                        PLUGINS,
                        setup.plugin,
                        Files.createDirectories(files(setup)),
                        backoff,
                        PLUGIN_EXPIRY.toMillis(),
                        setup.hasCopy ? ", kafka.copy: {" + topic + "}" : "");
    }

    /** Returns the directory of a plugin. */
    Path files(Setup setup) {
        return directory.resolve(setup.cluster());
    }

    String address(Setup setup, int proxy) {
        return Objects.requireNonNull(addresses.get(setup)).get(proxy);
    }

    ProxyProcess proxy(int proxy) {
        return proxies.get(proxy);
    }

    /** Returns the answers of all proxies to a client: the names of the nodes, or else the status. */
    List<String> answers(Setup setup, String groupId) throws IOException {
        List<String> answers = new ArrayList<>();
        for (int proxy = 0; proxy < SIZE; proxy++) {
            try (RawClient client = RawClient.connect(address(setup, proxy))) {
                DescribedGroup group = client.describeGroup(groupId);
                answers.add(
                        group.topologyDescription() == null
                                ? "status " + group.topologyDescriptionStatus()
                                : group.topologyDescription().subtopologies().stream()
                                        .flatMap(subtopology -> subtopology.nodes().stream())
                                        .map(node -> node.name())
                                        .collect(Collectors.joining(" ")));
            }
        }
        return answers;
    }

    /** Returns the topology that the page of a proxy shows. */
    String shown(Setup setup, String groupId, int proxy) throws IOException, InterruptedException {
        URI uri = URI.create("http://%s/api/v1/clusters/%s/groups/%s/topology.txt"
                .formatted(adminAddresses.get(proxy), setup.cluster(), groupId));
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Override
    public void close() {
        proxies.forEach(ProxyProcess::close);
    }
}
