/** Stored descriptions survive restarts, outages, and the other proxies that share their store. */
@NullMarked
package dev.topoxy.it.store;

import org.jspecify.annotations.NullMarked;
