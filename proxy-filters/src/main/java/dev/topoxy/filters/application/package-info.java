/**
 * Information about the Streams groups of a cluster for display: state, description, history, differences and topics.
 */
@NullMarked
package dev.topoxy.filters.application;

import org.jspecify.annotations.NullMarked;
