/** Delays between retries. */
@NullMarked
package dev.topoxy.filters.retry;

import org.jspecify.annotations.NullMarked;
