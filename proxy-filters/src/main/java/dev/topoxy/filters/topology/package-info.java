/** Converts topology descriptions between protocol messages and the records that plugins use, and identifies them. */
@NullMarked
package dev.topoxy.filters.topology;

import org.jspecify.annotations.NullMarked;
