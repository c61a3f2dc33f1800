package dev.topoxy.app.api;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Former API names for the states of a group's topology description. They remain valid in the query parameter
 * {@code state}, and as keys in a cluster's counts of groups.
 */
final class DeprecatedStates {

    static final Map<String, DescriptionState> BY_NAME = Collections.unmodifiableMap(new TreeMap<>(Map.of(
            "asked", DescriptionState.REQUESTED,
            "waiting", DescriptionState.NOT_REQUESTED,
            "outline", DescriptionState.PARTIAL)));

    private DeprecatedStates() {}
}
