/**
 * Carries the messages between proxies in a second topic of the {@code kafka} store, see {@code FleetLayout}. A gateway
 * or viewer without groups writes an empty record to it, to notice when it is cut off.
 */
@NullMarked
package dev.topoxy.monitor.share.transport;

import org.jspecify.annotations.NullMarked;
