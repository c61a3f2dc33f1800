/** A snapshot of what all proxies know about an application. Start at {@link Application}. */
@NullMarked
package dev.topoxy.filters.application;

import org.jspecify.annotations.NullMarked;
