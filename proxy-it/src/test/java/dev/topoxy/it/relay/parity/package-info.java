/**
 * Shows that an application is at least as safe behind the proxy as without it. {@code DirectOrProxiedIT} has the table
 * of faults. A {@code FaultStage} plays one of them to two equal producers, of which one uses the proxy.
 * {@code MovingAddressesIT} counts records while brokers get new addresses.
 */
@NullMarked
package dev.topoxy.it.relay.parity;

import org.jspecify.annotations.NullMarked;
