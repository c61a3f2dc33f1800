package dev.topoxy.testkit.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;

/** An application as the API of one proxy shows it. */
public final class ShownApplication {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final String admin;
    private final String name;

    public ShownApplication(int adminPort, String name) {
        this.admin = "127.0.0.1:" + adminPort;
        this.name = name;
    }

    /** Returns the address of the admin port. */
    public String admin() {
        return admin;
    }

    public JsonNode details() throws IOException, InterruptedException {
        return MAPPER.readTree(get("/api/v1/clusters/main/applications/" + name));
    }

    /** Returns the drawing of the topology as JSON. */
    public String drawing() throws IOException, InterruptedException {
        return get("/api/v1/clusters/main/groups/" + name + "/drawing");
    }

    /** Returns the list of all applications at the same proxy. */
    public JsonNode list() throws IOException, InterruptedException {
        return MAPPER.readTree(get("/api/v1/clusters/main/applications"));
    }

    /** Returns a response below the path of the cluster. */
    public JsonNode cluster(String path) throws IOException, InterruptedException {
        return MAPPER.readTree(get("/api/v1/clusters/main" + path));
    }

    /** Returns a response below the path of the application's group. */
    public JsonNode group(String path) throws IOException, InterruptedException {
        return cluster("/groups/" + name + path);
    }

    /** Returns the live metrics of all applications in the Prometheus format. */
    public String exported() throws IOException, InterruptedException {
        return get("/metrics/applications");
    }

    public String get(String path) throws IOException, InterruptedException {
        URI address = URI.create("http://" + admin + path);
        return HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Returns the active tasks of each member. */
    public Map<String, Set<String>> members() throws IOException, InterruptedException {
        Map<String, Set<String>> members = new TreeMap<>();
        for (JsonNode member : details().path("members")) {
            Set<String> tasks = new TreeSet<>();
            member.path("active").forEach(task -> tasks.add(task.asText()));
            members.put(member.path("member").asText(), tasks);
        }
        return members;
    }

    /** Returns the active tasks of each member, as the broker reports them. */
    public static Map<String, Set<String>> members(Admin kafka, String application) throws Exception {
        Map<String, Set<String>> members = new TreeMap<>();
        describe(kafka, application).members().forEach(member -> members.put(member.memberId(), activeTasks(member)));
        return members;
    }

    public static StreamsGroupDescription describe(Admin kafka, String application) throws Exception {
        return Objects.requireNonNull(
                kafka.describeStreamsGroups(List.of(application)).all().get().get(application));
    }

    public static Set<String> activeTasks(StreamsGroupMemberDescription member) {
        Set<String> tasks = new TreeSet<>();
        member.assignment()
                .activeTasks()
                .forEach(each ->
                        each.partitions().forEach(partition -> tasks.add(each.subtopologyId() + "_" + partition)));
        return tasks;
    }
}
