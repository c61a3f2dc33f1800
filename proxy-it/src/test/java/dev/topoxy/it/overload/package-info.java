/** Hostile clients, slow readers and random failures neither end the proxy nor cost others a record. */
@NullMarked
package dev.topoxy.it.overload;

import org.jspecify.annotations.NullMarked;
