/** Shared test support for the monitor. */
@NullMarked
package dev.topoxy.monitor.testkit;

import org.jspecify.annotations.NullMarked;
