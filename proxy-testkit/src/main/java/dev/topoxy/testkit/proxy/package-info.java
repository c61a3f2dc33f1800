/** Proxy processes, and the ways to read what they show. */
@NullMarked
package dev.topoxy.testkit.proxy;

import org.jspecify.annotations.NullMarked;
