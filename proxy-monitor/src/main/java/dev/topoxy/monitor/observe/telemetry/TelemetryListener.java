package dev.topoxy.monitor.observe.telemetry;

/**
 * Receives events about client metrics (KIP-714), in order to count them. A push is one PushTelemetry request. The
 * methods are called on any thread, and must not block or throw.
 */
public interface TelemetryListener {

    /** Ignores all events. */
    TelemetryListener NONE = new TelemetryListener() {};

    /**
     * Called after the metrics of a client were stored.
     *
     * @param nanos time that decoding and storing took
     */
    default void pushStored(long nanos) {}

    /**
     * Called after a collector accepted metrics.
     *
     * @param pushes number of pushes that contained them
     */
    default void forwarded(int pushes) {}

    /** Called when metrics could not be forwarded to a collector and will not be sent again. */
    default void forwardingFailed(int pushes) {}

    /** Called when a collector has accepted a request, but not all of its data points. */
    default void pointsRejected(long points) {}

    /** Called when the metrics of a client were ignored. */
    default void pushDropped(DropReason reason) {}
}
