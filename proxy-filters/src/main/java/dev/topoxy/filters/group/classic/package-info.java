/**
 * Notices the members of the classic group protocol, and decodes their subscriptions and assignments, including Kafka
 * Streams' user data.
 */
@NullMarked
package dev.topoxy.filters.group.classic;

import org.jspecify.annotations.NullMarked;
