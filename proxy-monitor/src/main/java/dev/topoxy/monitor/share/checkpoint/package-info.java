/** Keeps the monitor's state of each application across a restart of the proxy. Start with {@link Checkpoints}. */
@NullMarked
package dev.topoxy.monitor.share.checkpoint;

import org.jspecify.annotations.NullMarked;
