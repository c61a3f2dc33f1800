package dev.topoxy.app.metrics;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;

/** Reports the heap share of each owner and its usage, and whether clients are throttled. */
public final class HeapMetrics implements MetricSource {
    @Override
    public void collect(Samples out) {
        out.add(Metric.THROTTLING, Throttle.ofJvm().isActive() ? 1 : 0);
        for (HeapShare share : HeapShare.all()) {
            String owner = share.owner().label();
            out.add(Metric.HEAP_SHARE, share.capacity(), owner);
            out.add(Metric.HEAP_SHARE_USED, share.used(), owner);
            out.add(Metric.HEAP_SHARE_REJECTIONS, share.rejections(), owner);
        }
    }
}
