/** Shared test support of the core module: leak detection, scripted brokers, raw clients and frames. */
@NullMarked
package dev.topoxy.core.testkit;

import org.jspecify.annotations.NullMarked;
