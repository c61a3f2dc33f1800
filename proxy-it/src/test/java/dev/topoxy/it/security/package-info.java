/** Topoxy gives no client more than the broker would, with every transport and SASL mechanism. */
@NullMarked
package dev.topoxy.it.security;

import org.jspecify.annotations.NullMarked;
