package dev.topoxy.it.kip1331.conformance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.testkit.client.RawClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Supported versions, pipelined requests, and malformed requests. */
final class WireScenarios {

    private static final int VERSION_AT = 6;
    private static final int LARGER_THAN_DEFAULT_LIMIT = 400_000;

    private WireScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("wire-api-versions-v4", run -> apiVersions(run, 4)),
                new Scenario("wire-api-versions-v5", run -> apiVersions(run, 5)),
                new Scenario("wire-heartbeat-push-and-describe-in-a-row", run -> {
                    RawClient client = run.client();
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    client.send(Requests.heartbeat(run.group(), member.id(), 1), 1);
                    client.send(Requests.push(run.group(), member.id(), 0, SampleDescriptions.chain(50)), 0);
                    client.send(Requests.heartbeat(run.group(), member.id(), 2), 1);
                    client.send(Requests.describe(run.group()), 1);
                    client.send(Requests.delete(run.group()), 2);
                    for (int version : List.of(1, 0, 1, 1, 2)) {
                        run.record(client.read().body(), version);
                    }
                }),
                new Scenario("wire-push-while-a-slow-one-is-under-way", run -> {
                    String slow = run.group("slow-");
                    ScenarioMember first = ScenarioMember.of(run, slow).joined();
                    ScenarioMember second = ScenarioMember.of(run, run.group()).joined();
                    run.client().send(Requests.push(slow, first.id(), 0, SampleDescriptions.small()), 0);
                    run.client().send(Requests.push(run.group(), second.id(), 0, SampleDescriptions.small()), 0);
                    run.record(run.client().read().body(), 0);
                    run.record(run.client().read().body(), 0);
                    GroupDescriptions.of(run, slow, run.group());
                }),
                newerVersion("wire-push-of-a-version-to-come", WireScenarios::push, 0),
                newerVersion("wire-heartbeat-of-a-version-to-come", group -> Requests.join(group, "m"), 1),
                newerVersion("wire-describe-of-a-version-to-come", group -> Requests.describe(group), 1),
                truncated("wire-push-cut-short", WireScenarios::push, 0),
                truncated("wire-heartbeat-cut-short", group -> Requests.join(group, "m"), 1),
                truncated("wire-describe-cut-short", group -> Requests.describe(group), 1),
                new Scenario("wire-push-with-bytes-behind", run -> {
                    byte[] frame = RawClient.frame(push(run.group()), (short) 0, 1, "raw-client");
                    byte[] longer = Arrays.copyOf(frame, frame.length + 3);
                    ByteBuffer.wrap(longer).putInt(0, longer.length - Integer.BYTES);
                    sendAndRecord(run, longer);
                }),
                new Scenario("wire-push-larger-than-the-limit", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.push(SampleDescriptions.of(SampleDescriptions.source(
                            "in", List.of("t".repeat(30_000)), names(LARGER_THAN_DEFAULT_LIMIT / 30_000))));
                    member.heartbeat();
                }));
    }

    private static ApiMessage push(String group) {
        return Requests.push(group, "nobody", 0, SampleDescriptions.small());
    }

    private static String[] names(int count) {
        String[] names = new String[count];
        for (int i = 0; i < count; i++) {
            names[i] = i + "n".repeat(30_000);
        }
        return names;
    }

    private static void apiVersions(ScenarioRun run, int version) throws IOException {
        ApiVersionsResponseData response = run.client().apiVersions(version).as(ApiVersionsResponseData.class);
        ObjectNode ranges = Normalizer.JSON.createObjectNode();
        ranges.put("error", Errors.forCode(response.errorCode()).name());
        ranges.put("throttleTimeMs", response.throttleTimeMs());
        response.apiKeys()
                .forEach(api ->
                        ranges.put(ApiKeys.forId(api.apiKey()).name, api.minVersion() + " to " + api.maxVersion()));
        run.record("ApiVersions v" + version, ranges);
    }

    @FunctionalInterface
    private interface ToGroup {
        ApiMessage request(String group);
    }

    private static Scenario newerVersion(String name, ToGroup to, int newest) {
        return new Scenario(name, run -> {
            byte[] frame = RawClient.frame(to.request(run.group()), (short) newest, 1, "raw-client");
            ByteBuffer.wrap(frame).putShort(VERSION_AT, (short) (newest + 1));
            sendAndRecord(run, frame);
        });
    }

    /** Sends a request whose frame ends before the message is complete. */
    private static Scenario truncated(String name, ToGroup to, int version) {
        return new Scenario(name, run -> {
            byte[] frame = RawClient.frame(to.request(run.group()), (short) version, 1, "raw-client");
            byte[] shorter = Arrays.copyOf(frame, frame.length - 3);
            ByteBuffer.wrap(shorter).putInt(0, shorter.length - Integer.BYTES);
            sendAndRecord(run, shorter);
        });
    }

    private static void sendAndRecord(ScenarioRun run, byte[] frame) throws IOException {
        run.client().sendBytes(frame);
        String seen;
        try {
            seen = "response " + Arrays.toString(run.client().readFrame());
        } catch (EOFException | SocketException e) {
            seen = "connection closed";
        }
        run.record("bytes", seen);
    }
}
