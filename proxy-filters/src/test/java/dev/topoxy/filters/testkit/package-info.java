/** Shared test support for the filters. */
@NullMarked
package dev.topoxy.filters.testkit;

import org.jspecify.annotations.NullMarked;
