package dev.topoxy.app.metrics;

import dev.topoxy.monitor.report.alert.Delivery;
import dev.topoxy.monitor.report.alert.Webhooks;

/** Reports what has become of the messages about one cluster. */
public record WebhookMetrics(String cluster, Webhooks webhooks) implements MetricSource {

    @Override
    public void collect(Samples out) {
        for (Delivery result : Delivery.values()) {
            out.add(Metric.WEBHOOK_MESSAGES, webhooks.count(result), cluster, result);
        }
    }
}
