/**
 * Clients that try to stop the proxy or to harm other clients, through the client ports and the admin port.
 * {@code HostileClientsIT} runs them together with normal clients.
 */
@NullMarked
package dev.topoxy.soak;

import org.jspecify.annotations.NullMarked;
