package dev.topoxy.monitor.share.checkpoint;

import java.time.Instant;
import java.util.Optional;

/**
 * A time in which no proxy observed an application, and which ended with the start of this proxy.
 *
 * @param from when the last proxy stopped. Empty if that is unknown, because the proxy has crashed, or stopped together
 *     with others, or had a release that did not record its end.
 */
public record Downtime(Optional<Instant> from, Instant to) {}
