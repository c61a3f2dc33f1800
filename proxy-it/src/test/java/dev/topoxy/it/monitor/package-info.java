/** What Topoxy shows of running applications agrees with what Kafka reports. */
@NullMarked
package dev.topoxy.it.monitor;

import org.jspecify.annotations.NullMarked;
