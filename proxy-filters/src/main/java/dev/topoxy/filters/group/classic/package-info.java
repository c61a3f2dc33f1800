/** Decodes the subscriptions and assignments of the classic group protocol, including Kafka Streams' user data. */
@NullMarked
package dev.topoxy.filters.group.classic;

import org.jspecify.annotations.NullMarked;
