package dev.topoxy.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.testkit.broker.KafkaCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** The requests that the first broker of a cluster has logged. */
record RequestLog(Path file) {
    /**
     * One request.
     *
     * @param searchedTopics the topics that it has searched by time
     */
    record Request(String listener, String api, List<String> searchedTopics) {}

    static RequestLog turnOn(KafkaCluster cluster) throws ExecutionException, InterruptedException {
        var debug = new AlterConfigOp(new ConfigEntry("kafka.request.logger", "DEBUG"), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "0"), List.of(debug)))
                    .all()
                    .get();
        }
        return new RequestLog(cluster.broker(0).log());
    }

    /** Returns the requests of Topoxy's client for queries, including its lookups and handshakes. */
    List<Request> queries() throws IOException {
        List<Request> requests = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                // The broker may still be writing the last line.
                if (line.contains("\"clientId\":\"topoxy-queries\"") && line.endsWith(")")) {
                    requests.add(
                            parse(JsonRecords.parse(line.substring(line.indexOf('{'), line.lastIndexOf('}') + 1))));
                }
            }
        }
        return requests;
    }

    private static Request parse(JsonNode entry) {
        return new Request(
                entry.path("listener").asText(),
                entry.at("/requestHeader/requestApiKeyName").asText(),
                entry.at("/request/topics")
                        .valueStream()
                        .filter(topic -> topic.findValues("timestamp").stream().anyMatch(time -> time.asLong() >= 0))
                        .map(topic -> topic.path("name").asText())
                        .toList());
    }
}
