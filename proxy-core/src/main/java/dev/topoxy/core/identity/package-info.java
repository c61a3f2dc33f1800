/**
 * Identifies clients by their TLS certificates and by the SASL exchanges that the broker accepts. The broker, not the
 * proxy, verifies SASL credentials.
 */
@NullMarked
package dev.topoxy.core.identity;

import org.jspecify.annotations.NullMarked;
