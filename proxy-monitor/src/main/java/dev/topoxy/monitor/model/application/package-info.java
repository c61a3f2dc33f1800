/**
 * A snapshot of what all proxies know about an application. Start at {@link Application}.
 */
@NullMarked
package dev.topoxy.monitor.model.application;

import org.jspecify.annotations.NullMarked;
