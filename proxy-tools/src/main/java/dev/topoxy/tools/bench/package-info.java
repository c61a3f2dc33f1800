/**
 * Benchmarks that compare Topoxy with a direct connection, a TCP proxy and other Kafka proxies. Run them with
 * {@code ./bench}.
 */
@NullMarked
package dev.topoxy.tools.bench;

import org.jspecify.annotations.NullMarked;
