/**
 * Compares two topology descriptions of a group and explains the consequences for state and topics. Generated names are
 * matched by the structure of the topology, because a new operator renumbers all operators after it.
 */
@NullMarked
package dev.topoxy.filters.topology.diff;

import org.jspecify.annotations.NullMarked;
