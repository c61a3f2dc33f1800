/** Decodes the subscriptions and assignments of the classic group protocol, those of Kafka Streams included. */
@NullMarked
package dev.topoxy.filters.group.classic;

import org.jspecify.annotations.NullMarked;
