package dev.topoxy.monitor.observe.backlog;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.tap.Recorder;
import dev.topoxy.monitor.observe.group.HeartbeatSampler;
import dev.topoxy.monitor.observe.group.ObservationGaps;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles requests that the monitor could not observe, because its queue of unprocessed traffic (the backlog) was full
 * or their API version is unknown. It records a gap in the observations for each group that the requests may belong to.
 * The diagnosis then does not mistake the missed traffic for a client that has fallen silent.
 *
 * @param present the real clock. The monitor's own clock shows the time of the backlog entry that is being processed.
 */
public record MissedTraffic(ClientAttribution attribution, ObservationGaps gaps, InstantSource present)
        implements Recorder.GapListener {

    @Override
    public void backlogFull(Optional<ClientConnection> connection) {
        var gap = ObservationGaps.Gap.ofFullBacklog(present.instant());
        connection.map(this::groupsOf).ifPresentOrElse(ids -> gaps.add(ids, gap), () -> gaps.addForAll(gap));
    }

    @Override
    public void unknownVersion(ClientConnection connection, ApiKeys api, short version) {
        var gap = ObservationGaps.Gap.ofUnknownVersion(present.instant(), api, version);
        List<String> groupIds = groupsOf(connection);
        if (!groupIds.isEmpty()) {
            gaps.add(groupIds, gap);
        } else if (mayBeOfMember(connection, api, version)) {
            gaps.addForAll(gap);
        }
    }

    /**
     * Returns whether the request may make its sender a member of a group. The group id is inside the request, which
     * cannot be read, so any group may be affected.
     */
    private static boolean mayBeOfMember(ClientConnection connection, ApiKeys api, short version) {
        return (api == ApiKeys.JOIN_GROUP || HeartbeatSampler.APIS.contains(api))
                && connection
                        .knownBrokerApis()
                        .filter(broker -> broker.supports(api, version))
                        .isPresent();
    }

    private List<String> groupsOf(ClientConnection connection) {
        return attribution.of(connection).possibleGroupIds();
    }
}
