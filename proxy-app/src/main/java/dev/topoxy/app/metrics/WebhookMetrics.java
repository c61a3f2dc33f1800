package dev.topoxy.app.metrics;

import dev.topoxy.monitor.report.alert.DeliveryResult;
import dev.topoxy.monitor.report.alert.Webhooks;

/** Exports how many webhook messages about the applications of one cluster were sent, rejected or dropped. */
public record WebhookMetrics(String cluster, Webhooks webhooks) implements MetricSource {

    @Override
    public void collect(Samples out) {
        for (DeliveryResult result : DeliveryResult.values()) {
            out.add(Metric.WEBHOOK_MESSAGES, webhooks.count(result), cluster, result);
        }
    }
}
