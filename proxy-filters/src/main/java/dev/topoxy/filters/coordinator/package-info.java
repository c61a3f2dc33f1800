/**
 * The features that Topoxy provides in place of the broker's group coordinator. {@link CoordinatorAssembly} assembles these
 * features from the subpackages, and from the packages {@code description} (KIP-1331) and {@code deploy}. The features
 * work without Topoxy's monitoring of applications.
 */
@NullMarked
package dev.topoxy.filters.coordinator;

import org.jspecify.annotations.NullMarked;
