package dev.topoxy.monitor;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Recorder;
import dev.topoxy.monitor.observe.group.HeartbeatSampler;
import dev.topoxy.monitor.observe.group.ObservationGaps;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles requests that the monitor could not observe, because its backlog was full or their API version is unknown. It
 * finds the groups that they may belong to and records a gap for those, so that missing traffic is not taken for a
 * silent client.
 *
 * @param present the real time, and not that of the entry of the backlog
 */
record MissedTraffic(ClientAttribution attribution, ObservationGaps gaps, InstantSource present)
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

    /** Returns whether the request may make its sender a member of a group. Only the request itself says of which. */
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
