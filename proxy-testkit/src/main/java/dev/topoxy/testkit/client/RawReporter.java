package dev.topoxy.testkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/** A client that pushes metrics like Kafka's Java clients, with any content. */
public final class RawReporter {

    private static final byte GZIP = 1;

    private final RawClient client;
    private final GetTelemetrySubscriptionsResponseData subscription;

    /** Introduces the connection as that of a Java client, and requests a subscription with a new instance id. */
    public RawReporter(RawClient client) throws IOException {
        this.client = client;
        identifyAsJava(client);
        subscription = client.call(new GetTelemetrySubscriptionsRequestData(), 0)
                .as(GetTelemetrySubscriptionsResponseData.class);
    }

    /** Introduces the connection as that of a Java client. */
    public static void identifyAsJava(RawClient client) throws IOException {
        client.call(
                new ApiVersionsRequestData()
                        .setClientSoftwareName("apache-kafka-java")
                        .setClientSoftwareVersion("1"),
                4);
    }

    /** Joins a group with the consumer protocol, which entitles the client to report for the member. */
    public static void joinConsumerGroup(RawClient client, String group, String member) throws IOException {
        ConsumerGroupHeartbeatRequestData join = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("missing"))
                .setTopicPartitions(List.of());
        var response = client.call(join, 1).as(ConsumerGroupHeartbeatResponseData.class);
        assertThat(response.errorCode()).isZero();
    }

    public GetTelemetrySubscriptionsResponseData subscription() {
        return subscription;
    }

    /** Compresses and pushes metrics. Fails on any error, because most would silence a client until it restarts. */
    public void push(byte[] metrics) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(metrics);
        }
        PushTelemetryRequestData request = new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setCompressionType(GZIP)
                .setMetrics(ByteBuffer.wrap(compressed.toByteArray()));
        assertThat(client.call(request, 0).as(PushTelemetryResponseData.class).errorCode())
                .isZero();
    }

    /** Encodes the metrics of a member. Like Java clients, repeats the sender for each metric. */
    public static byte[] encode(String group, String member, List<Metric> metrics) {
        Resource resource = Resource.newBuilder()
                .addAttributes(attribute("group_id", group))
                .addAttributes(attribute("group_member_id", member))
                .build();
        MetricsData.Builder data = MetricsData.newBuilder();
        metrics.forEach(metric -> data.addResourceMetrics(ResourceMetrics.newBuilder()
                .setResource(resource)
                .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(metric))));
        return data.build().toByteArray();
    }

    /** Returns a metric with one value. The name does not include {@code org.apache.kafka.}. */
    public static Metric metric(String name, double value, List<KeyValue> attributes) {
        return metric(
                name,
                List.of(NumberDataPoint.newBuilder()
                        .setTimeUnixNano(1)
                        .setAsDouble(value)
                        .addAllAttributes(attributes)
                        .build()));
    }

    public static Metric metric(String name, List<NumberDataPoint> points) {
        return Metric.newBuilder()
                .setName("org.apache.kafka." + name)
                .setSum(Sum.newBuilder().addAllDataPoints(points))
                .build();
    }

    public static KeyValue attribute(String key, String value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build();
    }
}
