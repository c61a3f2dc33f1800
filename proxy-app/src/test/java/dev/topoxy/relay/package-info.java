/** Tests of the relay with real clients and brokers: addresses, restarts, and failures of the network. */
@NullMarked
package dev.topoxy.relay;

import org.jspecify.annotations.NullMarked;
