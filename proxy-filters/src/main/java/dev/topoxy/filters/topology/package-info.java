/**
 * Converts topology descriptions between protocol messages and the records that plugins use, and derives their ids and
 * digests.
 */
@NullMarked
package dev.topoxy.filters.topology;

import org.jspecify.annotations.NullMarked;
