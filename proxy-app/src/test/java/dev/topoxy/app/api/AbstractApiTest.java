package dev.topoxy.app.api;

import static dev.topoxy.app.testkit.RequestContexts.ANONYMOUS_PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.http.AdminPorts;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.MemoryTopologyStore;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Starts an admin server with the API of one cluster, {@code main}, which has a memory store. */
public abstract class AbstractApiTest {

    static final String HOSTILE = "../<img src=x onerror=alert(1)>/\u202e\ud83d\ude00 %2F?#";
    static final ObjectMapper MAPPER = new ObjectMapper();
    public static final int MAX_DESCRIPTION_BYTES = 10_000;

    public final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(1));
    public final Heap heap = Heap.of(64 << 20);
    public final Throttle throttle = new Throttle();
    final HttpClient http = HttpClient.newHttpClient();
    final MemoryTopologyStore store = new MemoryTopologyStore(HeapShare.unlimited());
    public final GroupRegistry registry =
            new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system());
    final StreamsGroups streams = new StreamsGroups(HeapShare.unlimited(), System::nanoTime);
    public Optional<AdminServer> server = Optional.empty();

    @SuppressWarnings("NullAway.Init") // set by serve
    public StubbedModel.Running model;

    public volatile Optional<Deployment> deployment = Optional.empty();
    volatile TopologyChanges allowedChanges = TopologyChanges.REJECT;

    @BeforeEach
    void start() throws IOException {
        store.configure(Map.of());
        serve(store);
    }

    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics metrics) {
        return stubs(history, metrics).start();
    }

    protected StubbedModel stubs(TopologyHistory history, LiveMetrics metrics) {
        return new StubbedModel(registry, Clocks.wall(() -> ReportedMetrics.NOW))
                .streams(streams)
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .metrics(metrics)
                .deployments(name -> deployment, name -> allowedChanges)
                .heap(heap.groups(), heap.telemetry());
    }

    void serve(TopologyHistory history) throws IOException {
        model = startModel(history, new ReportedMetrics("orders"));
        List<Route> routes = new ArrayList<>(
                Admin.apiRoutes(new ClusterLookup(List.of(model.applications())), new Drawings(heap.admin()), heap));
        routes.addAll(PageFiles.routes(() -> {}));
        routes.addAll(new Health().routes());
        AdminConfig config = new AdminConfig(
                Optional.of(listen), Optional.empty(), AdminAccess.NO_LOGIN, AdminConfig.Open.HEALTH, List.of());
        server = Optional.of(AdminServer.start(config, AdminPorts.plain(listen), heap.admin(), routes, Admin::explain));
    }

    @AfterEach
    void stop() throws Exception {
        server.ifPresent(AdminServer::close);
        store.close();
    }

    public void push(String group, Uuid id, StreamsGroupTopologyDescription description) throws Exception {
        store.add(ANONYMOUS_PUSH, group, id, description).get();
    }

    /** Rejects a version, and returns its digest when the history has it. */
    public String reject(String group, StreamsGroupTopologyDescription description, String reason) {
        var rejected = new RejectedVersion(
                DescriptionVersion.pushed(ANONYMOUS_PUSH, Uuid.ZERO_UUID, description, Instant.now()), reason);
        store.addRejected(group, rejected);
        assertThat(store.document(group).orElseThrow().rejected()).contains(rejected);
        return rejected.version().digest();
    }

    void pushOrders() throws Exception {
        push(
                "orders",
                new Uuid(1, 1),
                Described.pushed(
                        Topologies.orders(Topologies.Topics.withPrefix("p-")).describe()));
    }

    /** Lets a client that cannot push descriptions join a group. */
    public void joinWithoutDescription(String group, String topic) {
        streams.learn(new TopologyVersion(group, 0, new Uuid(7, 7)));
        streams.learnPartialTopology(
                group,
                new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of(topic)))));
    }

    HttpResponse<String> get(String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    public JsonNode json(String path) throws Exception {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::textValue)
                .toList();
    }

    public static String groupPath(String group) {
        return "/api/v1/clusters/main/groups/" + encoded(group);
    }
}
