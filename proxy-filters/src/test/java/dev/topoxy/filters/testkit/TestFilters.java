package dev.topoxy.filters.testkit;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.DescribeTopics;
import dev.topoxy.filters.description.NativeMode;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.ServiceSetup;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.support.ModelClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** The coordinator's chain of filters, without a monitor. The repairs are off: they need an event loop. */
public final class TestFilters implements Feature, AutoCloseable {
    public final TopologyDescriptionFilters descriptions;
    public final RollingDeployments deployments;
    public final CoordinatorAssembly coordinator;
    private final Feature all;

    public TestFilters(TopologyDescriptionService service, TopologyDescriptionSettings settings) {
        this(service, settings, System::nanoTime);
    }

    public TestFilters(
            TopologyDescriptionService service, TopologyDescriptionSettings settings, LongSupplier nanoTime) {
        this(
                service,
                settings,
                TopologyChangeSettings.OFF,
                PushListener.NONE,
                HeapShare.unlimited(),
                nanoTime,
                InstantSource.system());
    }

    public TestFilters(
            TopologyDescriptionService service,
            TopologyDescriptionSettings settings,
            TopologyChangeSettings changes,
            PushListener listener,
            HeapShare share,
            LongSupplier nanoTime,
            InstantSource clock) {
        var summaries = new TopologySummaryCache(share, new Throttle());
        coordinator = new CoordinatorAssembly("main", share, summaries, listener, new Clock(clock, nanoTime));
        coordinator.configure(Optional.of(new CoordinatorSettings(service, settings, changes, (group, version) -> {})));
        descriptions = coordinator.descriptions().orElseThrow();
        deployments = coordinator.deployments();
        all = coordinator.chain(Feature.NONE, groupId -> Set.of());
    }

    private record Clock(InstantSource wall, LongSupplier monotonic) implements ModelClock {
        @Override
        public Instant instant() {
            return wall.instant();
        }

        @Override
        public long nanoTime() {
            return monotonic.getAsLong();
        }
    }

    /** Starts the store or plugin that the settings name, and creates the filters for it. */
    public static TestFilters open(TopologyDescriptionSettings settings, Optional<OpenLineageSettings> lineage)
            throws PluginLoadException {
        return new TestFilters(TestServices.open(new ServiceSetup(KafkaAccess.plain(""), settings, lineage)), settings);
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return all.filters(connection);
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return all.observers(connection);
    }

    public StreamsGroups groups() {
        return descriptions.groups();
    }

    public Optional<TopologyHistory> history() {
        return descriptions.service().history();
    }

    @Override
    public void close() {
        descriptions.service().close();
    }

    public static TopologyDescriptionSettings settings(int maxBytes) {
        return settings(maxBytes, NativeMode.AUTO, DescribeTopics.GROUP);
    }

    public static TopologyDescriptionSettings settings(NativeMode mode) {
        return settings(TopologyDescriptionSettings.DEFAULT_MAX_BYTES, mode, DescribeTopics.GROUP);
    }

    public static TopologyDescriptionSettings settings(DescribeTopics topics) {
        return settings(TopologyDescriptionSettings.DEFAULT_MAX_BYTES, NativeMode.AUTO, topics);
    }

    private static TopologyDescriptionSettings settings(int maxBytes, NativeMode mode, DescribeTopics topics) {
        TopologyDescriptionSettings defaults = TopologyDescriptionSettings.memory();
        return new TopologyDescriptionSettings(
                defaults.plugin(),
                defaults.pluginsDirectory(),
                defaults.pluginConfig(),
                maxBytes,
                mode,
                defaults.pluginTimeout(),
                defaults.pluginThreads(),
                defaults.pluginQueue(),
                defaults.refresh(),
                topics,
                Optional.empty());
    }
}
