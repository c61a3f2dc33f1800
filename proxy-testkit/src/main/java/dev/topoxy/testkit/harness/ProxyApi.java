package dev.topoxy.testkit.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntPredicate;

/** The API of a proxy at {@code host:port}. If the proxy is down or fails, the result is a missing node, or empty. */
public record ProxyApi(String address) {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int FIRST_SERVER_ERROR = 500;

    public JsonNode details(String application) {
        return get("applications/" + application);
    }

    public JsonNode applications() {
        return get("applications");
    }

    public JsonNode lineage() {
        return get("lineage");
    }

    public JsonNode timeline(String application) {
        return get("applications/" + application + "/timeline");
    }

    /** Returns the body of a response with status 200. The path is relative to that of the cluster. */
    public Optional<JsonNode> getIfOk(String path) {
        return request(path, status -> status == 200);
    }

    private JsonNode get(String path) {
        return request(path, status -> status < FIRST_SERVER_ERROR).orElse(MissingNode.getInstance());
    }

    private Optional<JsonNode> request(String path, IntPredicate isAccepted) {
        URI uri = URI.create("http://" + address + "/api/v1/clusters/main/" + path);
        try {
            HttpResponse<String> response = HTTP.send(
                    HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            return isAccepted.test(response.statusCode())
                    ? Optional.of(MAPPER.readTree(response.body()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
