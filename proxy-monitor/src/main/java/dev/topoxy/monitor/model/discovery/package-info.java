/** Finds the Streams applications of a cluster that do not connect through a proxy, by asking the brokers. */
@NullMarked
package dev.topoxy.monitor.model.discovery;

import org.jspecify.annotations.NullMarked;
