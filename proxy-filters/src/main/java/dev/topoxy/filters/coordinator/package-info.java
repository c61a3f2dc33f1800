/**
 * What Topoxy does in place of a group coordinator. {@link Coordinator} assembles it from the subpackages, and from the
 * packages {@code description} (KIP-1331) and {@code deploy}. None of them depends on the monitor.
 */
@NullMarked
package dev.topoxy.filters.coordinator;

import org.jspecify.annotations.NullMarked;
