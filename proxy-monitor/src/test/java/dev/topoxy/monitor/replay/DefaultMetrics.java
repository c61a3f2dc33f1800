package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.observe.telemetry.StoreGauges;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Takes the metrics out of a recording that Topoxy does not request by default, because of {@link StoreGauges}. */
final class DefaultMetrics {

    private static final Set<ApiKeys> APIS = Set.of(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, ApiKeys.PUSH_TELEMETRY);

    private DefaultMetrics() {}

    /** Returns the recording without those metrics, or empty if it has none. */
    static Optional<Recording> of(Recording recording) {
        Set<Integer> leftOut = new HashSet<>();
        for (WireEvent event : recording.events()) {
            if (event instanceof WireEvent.Request request
                    && request.api() == ApiKeys.API_VERSIONS
                    && request.body() instanceof ApiVersionsRequestData software
                    && StoreGauges.mayBeIn(request.header().clientId(), software.clientSoftwareVersion())) {
                leftOut.add(request.connection());
            }
        }
        List<WireEvent> events = recording.events().stream()
                .filter(event -> !(event instanceof WireEvent.Frame frame
                        && APIS.contains(frame.api())
                        && leftOut.contains(frame.connection())))
                .toList();
        if (events.size() == recording.events().size()) {
            return Optional.empty();
        }
        return Optional.of(new Recording(
                recording.name(),
                recording.start(),
                recording.length(),
                recording.mayQuery(),
                events,
                recording.truths(),
                recording.marks()));
    }
}
