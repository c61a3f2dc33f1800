/** Sends data to external HTTP servers. */
@NullMarked
package dev.topoxy.filters.http;

import org.jspecify.annotations.NullMarked;
