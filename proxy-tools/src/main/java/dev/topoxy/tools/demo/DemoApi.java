package dev.topoxy.tools.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/**
 * Asks the proxy of the demo about its applications. Each method waits for what it needs, and fails if that never comes.
 *
 * @param url URL of the admin port
 */
record DemoApi(String url) {

    /** How long the demo waits for each step. A very busy machine needs minutes to start an application. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final int VISIBLE_LAG = 1_000;

    /** Returns the address of an application on the web page. */
    String page(String application) {
        return url + "/#/demo/applications/" + application;
    }

    /** Waits until the leading problem of an application is of this kind. */
    void awaitProblem(String application, String kind) {
        var unused = await(
                "the problem " + kind + " of " + application,
                () -> details(application).at("/problems/0/kind").asText(),
                kind::equals);
    }

    void awaitHealthy(String application) {
        var unused = await(
                application + " to be healthy",
                () -> details(application).path("status").asText(),
                "healthy"::equals);
    }

    /** Returns the lag of each partition of a topic, as soon as the application is visibly behind. */
    Map<Integer, Long> lags(String application, String topic, int partitions) {
        return await(
                "the lag of " + application,
                () -> lags(details(application), topic),
                lags -> lags.size() == partitions && Collections.max(lags.values()) >= VISIBLE_LAG);
    }

    private static Map<Integer, Long> lags(JsonNode application, String name) {
        Map<Integer, Long> lags = new TreeMap<>();
        for (JsonNode topic : application.path("topics")) {
            if (topic.path("topic").asText().equals(name)) {
                for (JsonNode each : topic.path("partitions")) {
                    lags.put(each.path("partition").asInt(), each.path("lag").asLong());
                }
            }
        }
        return lags;
    }

    private JsonNode details(String application) throws IOException {
        URI address = URI.create(url + "/api/v1/clusters/demo/applications/" + application);
        try (InputStream body = address.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }

    private static <T> T await(String what, Callable<T> value, Predicate<T> condition) {
        return Awaitility.await(what)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(value, condition);
    }
}
