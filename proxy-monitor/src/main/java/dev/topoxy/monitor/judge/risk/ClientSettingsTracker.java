package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Learns the {@link ClientSettings} of applications from their traffic, and exchanges these settings with other
 * proxies. Thread-safe.
 */
public final class ClientSettingsTracker implements ObservingFeature {

    /** Restore traffic after a pause of this length counts as a new restore. */
    private static final Duration RESTORE_PAUSE = Duration.ofSeconds(30);

    /** Shorter restores are not measured, because their duration mostly reflects the start-up of the instance. */
    private static final Duration SHORTEST_RESTORE = Duration.ofSeconds(5);

    /**
     * A restore at this proxy.
     *
     * @param bytes the bytes that were restored, without the first response, which marks the start
     */
    private record Restoring(Instant from, long bytes) {}

    /**
     * The settings that are saved across a restart of the proxy. The component names are the stored format, so do not
     * rename them.
     */
    record CreatedChangelogs(Map<String, CleanupPolicy> topics) {}

    private final TrafficTracker traffic;
    private final ModelClock clock;
    private final BoundedMap<String, ClientSettings> here;
    private final BoundedMap<String, Restoring> restores;
    private final SharedSection<ClientSettings> elsewhere;

    /**
     * Creates a tracker that knows no clients.
     *
     * @param groups the memory budget for groups, of which this object uses a part
     */
    public ClientSettingsTracker(
            TrafficTracker traffic, Fleet fleet, Checkpoints checkpoints, HeapShare groups, ModelClock clock) {
        this.traffic = traffic;
        this.clock = clock;
        HeapShare share = groups.part(MonitorHeapParts.RISKS).part(MonitorHeapParts.CLIENT_SETTINGS);
        here = new BoundedMap<>(share, RetentionPeriods.BEYOND_OFFSETS, clock::nanoTime);
        restores = new BoundedMap<>(share, RESTORE_PAUSE, clock::nanoTime);
        elsewhere = fleet.share("clients", ClientSettings.class, new SharedSection.Source<>(here::find));

        // Only the created changelogs are saved. Clients reveal all other settings again after a restart of the proxy,
        // but they create a topic only once.
        checkpoints.register(
                "changelogs",
                CreatedChangelogs.class,
                id -> Optional.of(of(id).createdChangelogs())
                        .filter(topics -> !topics.isEmpty())
                        .map(CreatedChangelogs::new),
                (id, saved, savedAt) -> here.compute(
                        id,
                        known ->
                                ClientSettings.created(saved.topics).and(known == null ? ClientSettings.NONE : known)));
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        ClientAttribution.Link link = traffic.attribution().of(connection);
        return List.of(
                new SettingsObservers.Writes(this, link),
                new SettingsObservers.Reads(this, link, traffic.names()),
                MessageObserver.of(ApiKeys.CREATE_TOPICS, new SettingsObservers.Creations(this, link)::observe));
    }

    ModelClock clock() {
        return clock;
    }

    void record(String groupId, ClientSettings seen) {
        here.compute(groupId, known -> known == null ? seen : known.and(seen));
    }

    /** Records that a restore consumer has got a large response. */
    void restored(String groupId, long bytes) {
        Instant now = clock.instant();
        Restoring restore = Objects.requireNonNull(restores.compute(
                groupId,
                known -> known == null ? new Restoring(now, 0) : new Restoring(known.from, known.bytes + bytes)));
        Duration lasted = Duration.between(restore.from, now);
        if (restore.bytes > 0 && lasted.compareTo(SHORTEST_RESTORE) >= 0) {
            record(
                    groupId,
                    ClientSettings.restored(
                            new ClientSettings.Restore(restore.bytes * 1_000.0 / lasted.toMillis(), now)));
        }
    }

    /** Returns what all proxies have seen of an application's clients. */
    public ClientSettings of(String groupId) {
        return Stream.concat(elsewhere.all(groupId).stream(), Stream.ofNullable(here.get(groupId)))
                .reduce(ClientSettings::and)
                .orElse(ClientSettings.NONE);
    }
}
