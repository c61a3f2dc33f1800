package dev.topoxy.app.api;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Former names of the states of a group. They remain valid in queries, and as keys of the counts of a cluster. */
final class DeprecatedStates {

    static final Map<String, DescriptionState> BY_NAME = Collections.unmodifiableMap(new TreeMap<>(Map.of(
            "asked", DescriptionState.REQUESTED,
            "waiting", DescriptionState.NOT_REQUESTED,
            "outline", DescriptionState.PARTIAL)));

    private DeprecatedStates() {}
}
