/**
 * Test kit with real components: brokers and tools of several Kafka versions in child JVMs, Streams applications, and a
 * client that sends single frames. It does not use the code of the proxy.
 */
@NullMarked
package dev.topoxy.testkit;

import org.jspecify.annotations.NullMarked;
