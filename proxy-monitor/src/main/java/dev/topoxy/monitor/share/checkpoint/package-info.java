/** What a proxy must still know about each application after a restart. {@link Checkpoints} saves and restores it. */
@NullMarked
package dev.topoxy.monitor.share.checkpoint;

import org.jspecify.annotations.NullMarked;
