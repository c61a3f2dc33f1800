package dev.topoxy.app.metrics;

import dev.topoxy.core.server.StallDetector;

/**
 * Exports how late the Netty event loops that relay traffic run their timers, and for how long the slowest event loop
 * has been stuck.
 */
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
