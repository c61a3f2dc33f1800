/**
 * The filters for topology descriptions, one for each API. {@code TopologyDescriptionFilters} creates them and owns the
 * state that they share. {@code PushRequestFilter} decides after each heartbeat whether the member is asked for its topology
 * description.
 */
@NullMarked
package dev.topoxy.filters.description;

import org.jspecify.annotations.NullMarked;
