/**
 * Tracks for plugins which descriptions are stored or permanently rejected, and when a member was last asked for one.
 * {@code PushRequestFilter} in {@code dev.topoxy.filters.topology} calls the plugin and decides whether a member is asked.
 */
@NullMarked
package dev.topoxy.filters.description.push;

import org.jspecify.annotations.NullMarked;
