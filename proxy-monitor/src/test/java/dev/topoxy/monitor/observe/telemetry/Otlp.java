package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/** Creates metrics like Kafka's Java clients. Each metric repeats the attributes of the client. */
final class Otlp {

    private final MetricsData.Builder data = MetricsData.newBuilder();
    private final Resource resource;

    private Otlp(Resource resource) {
        this.resource = resource;
    }

    static Otlp ofMember(String groupId, String memberId) {
        Map<String, String> attributes = new LinkedHashMap<>();
        attributes.put("client_rack", "");
        attributes.put("group_id", groupId);
        attributes.put("group_member_id", memberId);
        return new Otlp(
                Resource.newBuilder().addAllAttributes(keyValues(attributes)).build());
    }

    static Otlp ofAdmin() {
        return new Otlp(Resource.getDefaultInstance());
    }

    Otlp sum(String name, double value, Map<String, String> attributes) {
        return add(Metric.newBuilder()
                .setName("org.apache.kafka." + name)
                .setSum(Sum.newBuilder()
                        .setIsMonotonic(true)
                        .addDataPoints(point(attributes).setAsDouble(value))));
    }

    /** Adds a total that the client has counted for the given time. */
    Otlp sum(String name, double value, Map<String, String> attributes, Duration age) {
        return add(Metric.newBuilder()
                .setName("org.apache.kafka." + name)
                .setSum(Sum.newBuilder()
                        .setIsMonotonic(true)
                        .addDataPoints(point(attributes)
                                .setStartTimeUnixNano(1)
                                .setTimeUnixNano(1 + age.toNanos())
                                .setAsDouble(value))));
    }

    Otlp gauge(String name, long value, Map<String, String> attributes) {
        return add(Metric.newBuilder()
                .setName("org.apache.kafka." + name)
                .setGauge(Gauge.newBuilder().addDataPoints(point(attributes).setAsInt(value))));
    }

    Otlp gauge(String name, double value, Map<String, String> attributes) {
        return add(Metric.newBuilder()
                .setName("org.apache.kafka." + name)
                .setGauge(Gauge.newBuilder().addDataPoints(point(attributes).setAsDouble(value))));
    }

    private Otlp add(Metric.Builder metric) {
        data.addResourceMetrics(ResourceMetrics.newBuilder()
                .setResource(resource)
                .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(metric)));
        return this;
    }

    private static NumberDataPoint.Builder point(Map<String, String> attributes) {
        return NumberDataPoint.newBuilder().setTimeUnixNano(1).addAllAttributes(keyValues(attributes));
    }

    private static Iterable<KeyValue> keyValues(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .map(entry -> KeyValue.newBuilder()
                        .setKey(entry.getKey())
                        .setValue(AnyValue.newBuilder().setStringValue(entry.getValue()))
                        .build())
                .toList();
    }

    byte[] bytes() {
        return data.build().toByteArray();
    }

    TelemetryPayload payload() {
        return new TelemetryPayload(bytes(), false);
    }
}
