package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.client.RawReporter;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/** Reports the lag of many invented topics for each of many groups. */
final class ManyMetrics implements Attack {

    private static final int GROUPS = 60;
    private static final int TOPICS = 1_000;

    @Override
    public String name() {
        return "many-metrics";
    }

    @Override
    public void run(Round round) {
        try (Crowd crowd = round.connect(GROUPS)) {
            crowd.each(RawReporter::identifyAsJava);
            crowd.each(client -> {
                String group = Attacks.GROUP_PREFIX + "metrics-" + Uuid.randomUuid();
                RawMember.of(client, group, "member").join("source");
                PushTelemetryRequestData push = new PushTelemetryRequestData()
                        .setClientInstanceId(Uuid.randomUuid())
                        .setMetrics(ByteBuffer.wrap(metrics(group, "member").toByteArray()));
                round.count(
                        client.call(push, 0).as(PushTelemetryResponseData.class).errorCode());
            });
        }
    }

    private static MetricsData metrics(String group, String member) {
        Metric.Builder lag = Metric.newBuilder().setName("org.apache.kafka.consumer.fetch.manager.records.lag");
        Gauge.Builder points = lag.getGaugeBuilder();
        for (int i = 0; i < TOPICS; i++) {
            points.addDataPoints(NumberDataPoint.newBuilder()
                    .setAsInt(i)
                    .addAllAttributes(attributes(Map.of("topic", "topic-" + Uuid.randomUuid(), "partition", "0"))));
        }
        Resource resource = Resource.newBuilder()
                .addAllAttributes(attributes(Map.of("group_id", group, "group_member_id", member)))
                .build();
        return MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .setResource(resource)
                        .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(lag)))
                .build();
    }

    private static Iterable<KeyValue> attributes(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> KeyValue.newBuilder()
                        .setKey(entry.getKey())
                        .setValue(AnyValue.newBuilder().setStringValue(entry.getValue()))
                        .build())
                .toList();
    }
}
