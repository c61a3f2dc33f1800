/**
 * Clients that try to stop the proxy or to harm other clients, through the client ports and the admin port.
 * {@code Siege} runs them together with normal clients: briefly in {@code HostileClientsIT}, and at length in {@code Soak}.
 */
@NullMarked
package dev.topoxy.testkit.attack;

import org.jspecify.annotations.NullMarked;
