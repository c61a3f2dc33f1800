package dev.topoxy.it.kip1331.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.topoxy.testkit.client.RawClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Runs one scenario at one target, and records all responses in order. */
final class ScenarioRun implements AutoCloseable {

    private static final int APIVERSIONS_VERSION = 4;

    private final Scenario scenario;
    private final ConformanceTarget target;
    private final RawClient client;
    private final ObjectNode transcript = Normalizer.JSON.createObjectNode();

    ScenarioRun(Scenario scenario, ConformanceTarget target) throws IOException {
        this.scenario = scenario;
        this.target = target;
        this.client = target.connect();
    }

    ConformanceTarget target() {
        return target;
    }

    /** Returns the connection of {@link #call}. */
    RawClient client() {
        return client;
    }

    /** Returns the group of the scenario. The plugin works normally for it. */
    String group() {
        return group("c-");
    }

    /** Returns another group of the scenario. The prefix selects the behaviour of the plugin. */
    String group(String prefix) {
        return prefix + scenario.name();
    }

    /** Sends a request on the connection of the scenario and records the response. */
    <M extends ApiMessage> M call(ApiMessage request, int version, Class<M> type) throws IOException {
        return call(client, request, version, type);
    }

    <M extends ApiMessage> M call(RawClient connection, ApiMessage request, int version, Class<M> type)
            throws IOException {
        M response = connection.call(request, version).as(type);
        record(response, version);
        return response;
    }

    /** Sends a request that may time out, and records the response, the timeout, or the end of the connection. */
    void callWithTimeout(RawClient connection, ApiMessage request, int version, int timeoutMs) throws IOException {
        String api = ApiKeys.forId(request.apiKey()).name + " v" + version;
        connection.socket().setSoTimeout(timeoutMs);
        try {
            record(connection.call(request, version).body(), version);
        } catch (SocketTimeoutException e) {
            record(api, "no response");
        } catch (EOFException | SocketException e) {
            record(api, "connection closed");
        }
    }

    /** Returns the newest version of an API that the target supports. */
    int newestVersion(short apiKey) throws IOException {
        return client.apiVersions(APIVERSIONS_VERSION)
                .as(ApiVersionsResponseData.class)
                .apiKeys()
                .find(apiKey)
                .maxVersion();
    }

    void record(ApiMessage response, int version) {
        record(ApiKeys.forId(response.apiKey()).name + " v" + version, Normalizer.json(response, (short) version));
    }

    void record(String label, String text) {
        record(label, TextNode.valueOf(Normalizer.text(text)));
    }

    void record(String label, JsonNode response) {
        transcript.set("%02d %s".formatted(transcript.size() + 1, label), response);
    }

    /** Checks an expected result, so that two targets cannot both be wrong. */
    void expect(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError("Expected " + expected + ", but was " + actual);
        }
    }

    ObjectNode transcript() {
        return transcript;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
