/** Brokers and command line tools of several Kafka releases, in child JVMs. */
@NullMarked
package dev.topoxy.testkit.broker;

import org.jspecify.annotations.NullMarked;
