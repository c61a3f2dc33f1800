/** Clients fare as well through Topoxy as directly, also when networks, brokers or the proxy fail. */
@NullMarked
package dev.topoxy.it.relay;

import org.jspecify.annotations.NullMarked;
