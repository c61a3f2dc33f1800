/**
 * Decides when a store or plugin asks again for a description that it lacks. Start at {@code DescriptionTracker}, which
 * the built-in stores, Kafka 4.4 plugins and the base class for plugins all use.
 */
@NullMarked
package dev.topoxy.filters.description.push;

import org.jspecify.annotations.NullMarked;
