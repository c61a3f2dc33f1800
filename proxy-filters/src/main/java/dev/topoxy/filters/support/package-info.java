/** Sends data to external HTTP servers. */
@NullMarked
package dev.topoxy.filters.support;

import org.jspecify.annotations.NullMarked;
