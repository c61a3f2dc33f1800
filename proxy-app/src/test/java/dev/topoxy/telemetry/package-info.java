/** Tests of client metrics with real clients, a proxy, and real brokers. */
@NullMarked
package dev.topoxy.telemetry;

import org.jspecify.annotations.NullMarked;
