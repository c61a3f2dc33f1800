/** Tests that compare what the proxy shows of real applications with what Kafka reports. */
@NullMarked
package dev.topoxy.application;

import org.jspecify.annotations.NullMarked;
