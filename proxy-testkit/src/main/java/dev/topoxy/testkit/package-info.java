/**
 * The test kit, whose packages start real brokers, proxies, network links and applications. This one cleans up after
 * each test class.
 */
@NullMarked
package dev.topoxy.testkit;

import org.jspecify.annotations.NullMarked;
