package dev.topoxy.app.surface;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads routes and fields from the OpenAPI document, which {@code OpenApiDocumentTest} compares with the API. */
class ApiSurfaceTest {

    private static final String DOCUMENT = "/api/v1/openapi.json";
    private static final List<String> NOT_IN_THE_DOCUMENT = List.of(DOCUMENT, "/metrics", "/metrics/applications");

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePorts.one();
    private final Surface surface = new Surface();

    @Test
    void routes_and_fields_are_kept(@TempDir Path home) throws Exception {
        String config = """
            admin: {listen: "127.0.0.1:%d"}
            clusters: [{bootstrap.servers: "127.0.0.1:%d", listen: "127.0.0.1:%d"}]
            """.formatted(port, FreePorts.one(), FreePorts.consecutive(62));
        RunningProxy proxy = RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("test.yaml", config));
        try (proxy) {
            for (String path : NOT_IN_THE_DOCUMENT) {
                HttpResponse<String> response = get(path);
                String type = response.headers().firstValue("Content-Type").orElseThrow();
                surface.add("GET " + path, response.statusCode() + " " + type.replaceFirst(";.*", ""));
            }
            addOperations(new ObjectMapper().readTree(get(DOCUMENT).body()));
        }
        surface.assertMatches("api.txt");
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void addOperations(JsonNode document) {
        Schemas schemas = new Schemas(document, surface, true);
        for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                add(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), operation.getValue(), schemas);
            }
        }
    }

    private void add(String route, JsonNode operation, Schemas schemas) {
        for (JsonNode reference : operation.path("parameters")) {
            JsonNode parameter = schemas.resolve(reference);
            if (parameter.get("in").asText().equals("query")) {
                schemas.add(route, "?" + parameter.get("name").asText(), parameter.get("schema"));
            }
        }
        operation.at("/requestBody/content").forEach(body -> schemas.add(route, "$request", body.get("schema")));
        for (Map.Entry<String, JsonNode> content :
                operation.at("/responses/200/content").properties()) {
            surface.add(route, "200 " + content.getKey());
            schemas.add(route, "$", content.getValue().path("schema"));
        }
    }
}
