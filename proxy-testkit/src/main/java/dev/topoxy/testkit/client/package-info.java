/** Kafka clients that send single frames, or that number and check their records. */
@NullMarked
package dev.topoxy.testkit.client;

import org.jspecify.annotations.NullMarked;
