/**
 * Classes that both the proxy and {@code TopologyDescriptionStore}, the base class for plugins, use. This package is
 * not part of the API, and may change in any release.
 */
@NullMarked
package dev.topoxy.plugin.internal;

import org.jspecify.annotations.NullMarked;
