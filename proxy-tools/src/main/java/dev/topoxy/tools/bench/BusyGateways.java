package dev.topoxy.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Two gateways that share a description store and the members of each application. Both are scraped as by Prometheus. The
 * first one, which is measured, also sends the events of an open page.
 */
final class BusyGateways implements AutoCloseable {

    static final String INPUT = "bench-scale";
    static final int PARTITIONS = 20;
    static final String BASELINE = ", baseline";

    private static final int GATEWAYS = 2;
    private static final int MEMBERS_EACH = 5;
    private static final int JOINING_AT_ONCE = 5;
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);
    private static final String CLUSTER_API = "/api/v1/clusters/main";

    private record Gateway(TopoxyRoute route, String admin, PauseLog pauses) {

        InputStream get(String path) throws IOException {
            return URI.create("http://" + admin + path).toURL().openStream();
        }

        void download(String path) throws IOException {
            try (InputStream body = get(path)) {
                body.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    private final Path distribution;
    private final boolean monitoring;
    private final String variant;
    private final String name;
    private final BackgroundLoad load;
    private final List<Gateway> gateways = new ArrayList<>();
    private final List<WorkingMember> members = new CopyOnWriteArrayList<>();
    private int applications;

    /**
     * Creates gateways that do not run yet.
     *
     * @param variant what sets them apart from this build with monitoring, as the end of their name in reports
     */
    BusyGateways(Path distribution, String variant, BackgroundLoad load) {
        this.distribution = distribution;
        this.monitoring = !variant.equals(TopoxyRoute.MONITORING_OFF);
        this.variant = variant;
        this.name = "scale" + variant.replaceAll("\\W+", "-");
        this.load = load;
    }

    void start(Testbed testbed) throws IOException {
        for (int i = 0; i < GATEWAYS; i++) {
            Gateway gateway = startGateway(testbed, name + "-" + i);
            gateways.add(gateway);
            load.repeat(SCRAPE_INTERVAL, () -> gateway.download("/metrics"));
        }
        load.repeat(Duration.ofSeconds(1), () -> gateways.get(0).download(CLUSTER_API + "/events"));
    }

    private Gateway startGateway(Testbed testbed, String id) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.one();
        String yaml = """
            clusters:
              - bootstrap.servers: %s
                listen: %s
                monitor.applications: %s
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: {topic: %s-topologies, fleet.topic: %s-fleet}
            """.formatted(testbed.direct(), listen, monitoring, name, name);
        Path config = Files.writeString(testbed.directory().resolve(id + ".yaml"), yaml);
        PauseLog pauses = new PauseLog(testbed.directory().resolve(id + "-gc.log"));
        TopoxyRoute route = new TopoxyVariant(id, distribution, TopoxyRoute.DEFAULT_PROFILE, monitoring, false)
                .start(
                        config,
                        Map.of("TOPOXY_ADMIN_LISTEN", admin, "TOPOXY_JVM_OPTS", pauses.option()),
                        listen,
                        testbed.directory());
        return new Gateway(route, admin, pauses);
    }

    /** Starts applications until there are this many. */
    void growTo(int size) {
        for (Gateway gateway : gateways) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> gateway.download("/readyz"));
        }
        int first = applications;
        applications = size;
        IntStream.range(0, JOINING_AT_ONCE)
                .mapToObj(lane -> CompletableFuture.runAsync(
                        () -> IntStream.iterate(first + lane, next -> next < size, next -> next + JOINING_AT_ONCE)
                                .forEach(this::startApplication),
                        MeasuredApplication.NEW_THREAD))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void startApplication(int index) {
        try {
            for (int number = 0; number < MEMBERS_EACH; number++) {
                String bootstrap =
                        gateways.get((index + number) % GATEWAYS).route.bootstrap();
                WorkingMember member = new WorkingMember(bootstrap, name + "-" + index, number, INPUT);
                members.add(member);
                load.repeat(WorkingMember.STEP, member::step);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasAssignedAllTasks() {
        return members.stream().allMatch(member -> member.tasks() == PARTITIONS / MEMBERS_EACH);
    }

    /** Returns for how many of the applications the first gateway shows the lag and all instances. */
    int shownApplications() throws IOException {
        int shown = 0;
        try (InputStream body = gateways.get(0).get(CLUSTER_API + "/applications?limit=" + (applications + 1))) {
            for (JsonNode each : new ObjectMapper().readTree(body).path("applications")) {
                if (each.path("lag").isNumber() && each.at("/instances/seen").asInt() == MEMBERS_EACH) {
                    shown++;
                }
            }
        }
        return shown;
    }

    double lastTickMillis() throws IOException {
        try {
            return 1_000 * Scrape.of(gateways.get(0).admin).sum("topoxy_diagnosis_duration_seconds");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while reading metrics", e);
        }
    }

    BenchRoute measured() {
        return gateways.get(0).route;
    }

    /** Returns the pauses of the measured gateway. */
    PauseLog pauses() {
        return gateways.get(0).pauses;
    }

    boolean monitors() {
        return monitoring;
    }

    /** Returns the name for reports. */
    String subject() {
        return applications + " applications" + variant;
    }

    @Override
    public void close() throws IOException {
        for (WorkingMember member : members) {
            member.close();
        }
        gateways.forEach(gateway -> gateway.route.close());
    }
}
