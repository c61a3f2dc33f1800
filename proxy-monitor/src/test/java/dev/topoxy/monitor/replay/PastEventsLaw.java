package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Each entry that a proxy has shown is still on its timeline, with the same time and the same words. If the store
 * outlives the proxy, that also holds after a restart or a crash.
 */
final class PastEventsLaw {

    private final Plan plan;

    /** For the number of each proxy, what it has shown, and when it first did. */
    private final Map<Integer, Map<ShownEntry, Long>> past = new HashMap<>();

    private final Map<ShownEntry, String> lost = new LinkedHashMap<>();

    PastEventsLaw(Plan plan) {
        this.plan = plan;
    }

    void check(Shown shown, List<ShownEntry> entries) {
        ReplayedProxy proxy = shown.proxy();
        Map<ShownEntry, Long> earlier = past.computeIfAbsent(proxy.number(), first -> new LinkedHashMap<>());
        if (plan.store() == Plan.Store.MEMORY) {
            earlier.values().removeIf(at -> at < proxy.startedAt());
        }
        earlier.forEach((entry, at) -> {
            if (!entries.contains(entry)) {
                lost.putIfAbsent(
                        entry,
                        "%s showed it at %s, and not at %s"
                                .formatted(proxy.name(), Plan.seconds(at), Plan.seconds(shown.at())));
            }
        });
        entries.forEach(entry -> earlier.putIfAbsent(entry, shown.at()));
    }

    void assertHolds() {
        assertThat(lost).as("entries that have changed or vanished in %s", plan).isEmpty();
    }
}
