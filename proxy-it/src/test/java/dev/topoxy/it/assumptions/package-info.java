/** Kafka's brokers behave as Topoxy assumes where the protocol makes no promise. */
@NullMarked
package dev.topoxy.it.assumptions;

import org.jspecify.annotations.NullMarked;
