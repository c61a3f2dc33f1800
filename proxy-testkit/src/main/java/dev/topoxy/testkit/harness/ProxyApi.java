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

/** The API of a proxy at {@code host:port}. Each method returns a missing node if the proxy is down or fails. */
record ProxyApi(String address) {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int FIRST_SERVER_ERROR = 500;

    JsonNode details(String application) {
        return get("applications/" + application);
    }

    JsonNode applications() {
        return get("applications");
    }

    JsonNode lineage() {
        return get("lineage");
    }

    JsonNode timeline(String application) {
        return get("applications/" + application + "/timeline");
    }

    private JsonNode get(String path) {
        URI uri = URI.create("http://" + address + "/api/v1/clusters/main/" + path);
        try {
            HttpResponse<String> response = HTTP.send(
                    HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() < FIRST_SERVER_ERROR
                    ? MAPPER.readTree(response.body())
                    : MissingNode.getInstance();
        } catch (IOException e) {
            return MissingNode.getInstance();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return MissingNode.getInstance();
        }
    }
}
