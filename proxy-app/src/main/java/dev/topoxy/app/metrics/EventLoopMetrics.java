package dev.topoxy.app.metrics;

import dev.topoxy.core.server.StallDetector;

/** Reports how late the event loops of the relay are. */
public final class EventLoopMetrics implements MetricSource {

    private final StallDetector stalls;
    private final TimeHistogram delays = new TimeHistogram();

    public EventLoopMetrics(StallDetector stalls) {
        this.stalls = stalls;
        stalls.onDelay(delays::record);
    }

    @Override
    public void collect(Samples out) {
        out.add(Metric.EVENT_LOOP_DELAY, delays);
        out.add(Metric.EVENT_LOOP_STUCK, stalls.stuckFor());
    }
}
