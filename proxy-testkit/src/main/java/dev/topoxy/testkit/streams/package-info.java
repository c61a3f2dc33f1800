/** Kafka Streams applications, in this JVM or in a child JVM of any release. */
@NullMarked
package dev.topoxy.testkit.streams;

import org.jspecify.annotations.NullMarked;
