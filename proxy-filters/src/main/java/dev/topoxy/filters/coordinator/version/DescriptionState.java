package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.topology.PartialTopology;
import java.util.Optional;

/** Says whether the description of a group's current topology is stored, and if not, why. */
public enum DescriptionState {
    STORED("its description is stored"),
    REFUSED("its description was rejected"),
    REQUESTED("a member has received a request for the description, but has not sent it yet"),
    NOT_REQUESTED("no member has received a request for the description yet"),
    PARTIAL("its clients are older than 4.4 and cannot send descriptions");

    /** The start of the reason for {@link #STORED} if the stored description is not the latest. */
    static final String LATEST_REJECTED = "an earlier description is stored, and the latest one was rejected: ";

    /** The reason for {@link #STORED} while a new version with the same topics could not replace the description. */
    public static final String MAY_BE_OUTDATED =
            "its stored description may be outdated, because the description store or plugin is unavailable";

    private final String text;

    DescriptionState(String text) {
        this.text = text;
    }

    /** Returns the state as a clause for use in a sentence. */
    public String text() {
        return text;
    }

    /**
     * Returns why a group has this state, as a clause for use in a sentence.
     *
     * @param origin the origin of the group's current version
     * @param view empty unless this proxy has seen heartbeats of the streams protocol
     */
    String reason(Optional<Origin> origin, ObservedTopologyState seen, Optional<StreamsGroupView> view) {
        if (this == STORED && origin.equals(Optional.of(Origin.PUBLISHED))) {
            return "its description was published";
        }
        if (this == NOT_REQUESTED
                && view.filter(StreamsGroupView::storedByBroker).isPresent()) {
            return "the broker's own plugin has stored its description, so Topoxy has not requested it";
        }
        if (this == NOT_REQUESTED && view.filter(StreamsGroupView::pluginFails).isPresent()) {
            return "the plugin fails or hangs in requiresTopologyPush, so no member is asked: see the proxy log";
        }
        if (this == NOT_REQUESTED && view.isEmpty()) {
            return "no instance has been seen running through Topoxy since its history was stored";
        }
        if (this != PARTIAL) {
            return text;
        }
        boolean classic = seen.topology().filter(PartialTopology::classic).isPresent();
        // Only a join at this proxy shows that a client cannot push.
        String why = view.flatMap(StreamsGroupView::partialTopology).isPresent()
                ? text
                : "its clients have sent no description, because they bypass Topoxy or are older than 4.4";
        return seen.mismatch()
                        .map(difference ->
                                "no published topology matches what runs. The newest one differs: " + difference)
                        .orElse(classic ? "clients with the classic protocol send none" : why)
                + ". Publish the running one with `topoxy publish-topology`"
                + (classic ? "" : ", or run Kafka Streams 4.4 through Topoxy");
    }
}
