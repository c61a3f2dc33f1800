/** What several features need: {@code Backoff}, and {@code HttpWorker}, which sends data to an HTTP server. */
@NullMarked
package dev.topoxy.filters.support;

import org.jspecify.annotations.NullMarked;
