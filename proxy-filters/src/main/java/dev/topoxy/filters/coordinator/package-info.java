/**
 * The features that Topoxy provides in place of the broker's group coordinator. {@link Coordinator} assembles them from
 * the subpackages, and from the packages {@code description} (KIP-1331) and {@code deploy}. None of them depends on the
 * monitor.
 */
@NullMarked
package dev.topoxy.filters.coordinator;

import org.jspecify.annotations.NullMarked;
