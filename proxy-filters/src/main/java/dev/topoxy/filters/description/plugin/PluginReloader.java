package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.TopologyDescriptionStore;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the description store or plugin of a cluster, and replaces the store or plugin when its settings change.
 * Filters keep using the same {@link #service} across such changes. While no store or plugin is running, calls fail
 * with errors that clients retry.
 *
 * <p>A change of settings has three steps: {@link #release}, {@link #start} and {@link #settle}. As long as
 * {@code settle} has not run, you can undo the change without losing descriptions, by running the three steps with the
 * previous settings. Only one thread at a time may call these methods.
 *
 * <p>A store or plugin that works is only given up for a plugin that starts. Otherwise {@code start} fails with any
 * {@link StartPolicy}, so that the caller undoes the change.
 *
 * <p>If a sidecar's plugin has not started yet, a changed configuration is applied even if the plugin still fails, and
 * the sidecar keeps retrying.
 */
public final class PluginReloader implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PluginReloader.class);

    private record Running(
            ServiceSetup setup,
            LoadedPlugin plugin,
            PluginCalls calls,
            PluginAdapter adapter,
            Optional<LineageExporter> lineage) {

        boolean canServe(Optional<ServiceSetup> next) {
            return next.filter(setup::hasSamePlugin).isPresent();
        }

        /** Fails all pending calls, and leaves the plugin open for other settings. */
        void stop() {
            calls.stop();
            lineage.ifPresent(LineageExporter::close);
        }

        void close() {
            adapter.close();
            lineage.ifPresent(LineageExporter::close);
        }
    }

    private record RunningCopy(ServiceSetup setup, TopologyDescriptionService store) {}

    private final String clusterName;
    private final PluginListener listener;
    private final HeapShare storeShare;
    private final HeapShare groupShare;
    private final TopologyDescriptionService service;

    /**
     * The description store or plugin in use. During a change, the list also has the memory store that is being
     * replaced.
     */
    private final List<Running> open = new ArrayList<>();

    /** The {@code kafka} description store that keeps a copy of a plugin's descriptions, if that is configured. */
    private Optional<RunningCopy> copy = Optional.empty();

    /** Whether {@link #release} has run since the last {@link #settle}. */
    private boolean changing;

    /** During a change, the settings of the store or plugin that worked before it. Otherwise empty. */
    private Optional<ServiceSetup> worked = Optional.empty();

    /**
     * Creates a reloader whose service must not be called before {@link #start}.
     *
     * @param clusterName the name of the cluster, for logs and thread names
     * @param listener the listener for all calls of the store or plugin
     * @param storeShare the heap budget for stored descriptions
     * @param groupShare the heap budget for the state of groups. That state can be evicted.
     */
    public PluginReloader(String clusterName, PluginListener listener, HeapShare storeShare, HeapShare groupShare) {
        this.clusterName = clusterName;
        this.listener = listener;
        this.storeShare = storeShare;
        this.groupShare = groupShare;
        this.service = new TopologyDescriptionService(groupShare, System::nanoTime);
    }

    public TopologyDescriptionService service() {
        return service;
    }

    /**
     * Closes the running store or plugin if the next settings need a different instance. This comes first, because the
     * new instance may need the same directory or port. The memory store stays open, because closing it would lose its
     * descriptions.
     */
    public synchronized void release(Optional<ServiceSetup> next) {
        if (!changing) {
            changing = true;
            worked = open.stream().findFirst().filter(any -> service.isLoaded()).map(Running::setup);
        }
        closeIf(running -> !running.canServe(next) && !running.setup.isMemory());
        if (!copy.map(RunningCopy::setup).equals(next.flatMap(ServiceSetup::copy))) {
            closeCopy();
        }
    }

    private void closeCopy() {
        service.copyTo(Optional.empty());
        copy.ifPresent(running -> running.store.close());
        copy = Optional.empty();
    }

    /**
     * Starts the store or plugin with these settings, unless it is already running, and directs all further calls to
     * it.
     *
     * @param listening completes when the proxy accepts clients. With {@link StartPolicy#RETRY}, a {@code kafka}
     *     description store only connects then, and this method does not wait for it.
     * @throws PluginLoadException if the plugin cannot be used; the message explains the problem and how to fix it
     */
    public synchronized void start(ServiceSetup next, StartPolicy policy, CompletionStage<?> listening)
            throws PluginLoadException {
        startPlugin(next, policy, listening);
        if (copy.isEmpty() && next.copy().isPresent()) {
            var store = new PluginReloader(clusterName, PluginListener.NONE, storeShare, groupShare);
            store.start(next.copy().get(), policy, listening);
            copy = Optional.of(new RunningCopy(next.copy().get(), store.service));
            service.copyTo(Optional.of(new DescriptionCopy(service, store.service, groupShare, System::nanoTime)));
        }
    }

    private void startPlugin(ServiceSetup next, StartPolicy policy, CompletionStage<?> listening)
            throws PluginLoadException {
        Running kept = open.stream()
                .filter(running -> running.setup.hasSamePlugin(next))
                .findFirst()
                .orElse(null);
        if (kept == null) {
            load(next, policy, listening);
            return;
        }
        if (!kept.setup.settings().pluginConfig().equals(next.settings().pluginConfig())) {
            ((HistoryStore) kept.plugin.instance()).configure(next.settings().pluginConfig());
        }
        boolean sameCalls = kept.setup.hasSameCalls(next);
        use(
                sameCalls
                        ? new Running(next, kept.plugin, kept.calls, kept.adapter, kept.lineage)
                        : run(next, kept.plugin));
        open.remove(kept);
        if (!sameCalls) {
            kept.stop();
        }
    }

    private void load(ServiceSetup setup, StartPolicy policy, CompletionStage<?> listening) throws PluginLoadException {
        String name = setup.settings().plugin();
        var loader = new PluginLoader(setup.settings());
        Optional<HistoryStore> builtIn = setup.createBuiltInStore(storeShare);
        if (builtIn.isPresent()) {
            if (policy == StartPolicy.RETRY && builtIn.get() instanceof KafkaTopologyStore kafka) {
                kafka.connectAfter(listening);
            }
            use(setup, loader.configure(builtIn.get()));
            return;
        }
        if (worked.isPresent() && !worked.get().hasSamePlugin(setup)) {
            use(setup, PendingPlugin.startOnce(setup));
            return;
        }
        if (policy == StartPolicy.FAIL_FAST) {
            use(setup, loader.load(setup.cluster()));
            return;
        }
        PendingPlugin pending = PendingPlugin.start(setup);
        var standIn = new LoadedPlugin(name, pending, PendingPlugin.class.getClassLoader(), () -> {});
        use(setup, standIn);
        pending.whenStarted(plugin -> replace(standIn, plugin, setup.settings().pluginTimeout()));
    }

    /**
     * Replaces the placeholder with the plugin that has started in the background. If a change of settings has removed
     * the placeholder meanwhile, closes the plugin instead.
     */
    private synchronized void replace(LoadedPlugin standIn, LoadedPlugin plugin, Duration closeTimeout) {
        Predicate<Running> isStandIn = running -> running.plugin.equals(standIn);
        open.stream()
                .filter(isStandIn)
                .findFirst()
                .ifPresentOrElse(running -> use(running.setup, plugin), () -> plugin.close(closeTimeout));
        closeIf(isStandIn);
    }

    /** Completes a change. Closes the memory store if it has been replaced. */
    public synchronized void settle(Optional<ServiceSetup> next) {
        changing = false;
        worked = Optional.empty();
        closeIf(running -> !running.canServe(next));
    }

    private void use(ServiceSetup setup, LoadedPlugin plugin) {
        use(run(setup, plugin));
    }

    private void use(Running running) {
        if (running.setup.settings().refresh() == RefreshMode.ON_RESTART
                && running.adapter.kind() == PluginKind.KIP_1331) {
            log.warn(
                    "With refresh: on-restart, plugin {} gets changed descriptions under new ids. Other proxies, and this"
                            + " one after a restart, may return an earlier description. If you run several proxies, remove"
                            + " the setting, or extend TopologyDescriptionStore.",
                    running.plugin.name());
        }
        open.add(running);
        service.use(running.adapter, running.lineage);
    }

    private synchronized void closeIf(Predicate<Running> condition) {
        List<Running> closing = open.stream().filter(condition).toList();
        open.removeAll(closing);
        closing.forEach(Running::close);
    }

    private Running run(ServiceSetup setup, LoadedPlugin loaded) {
        var calls = new PluginCalls(
                clusterName,
                loaded,
                setup.settings().pluginTimeout(),
                setup.settings().pluginThreads(),
                setup.settings().pluginQueue(),
                listener,
                System::nanoTime);
        Optional<LineageExporter> lineage = setup.openLineage()
                .map(catalog -> new LineageExporter(clusterName, catalog, HttpWorker.RETRY_BACKOFF, storeShare));
        return new Running(setup, loaded, calls, adapter(setup, loaded.instance(), calls), lineage);
    }

    private PluginAdapter adapter(ServiceSetup setup, AutoCloseable instance, PluginCalls calls) {
        if (instance instanceof PendingPlugin pending) {
            return new PendingPluginAdapter(pending, calls);
        }
        if (instance instanceof HistoryStore store) {
            return new BuiltInStoreAdapter(store, calls);
        }
        if (instance instanceof StreamsGroupTopologyDescriptionPlugin plugin) {
            return new KipPluginAdapter(plugin, pushSettings(plugin, setup), calls, groupShare, System::nanoTime);
        }
        var plugin = (org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin) instance;
        return new KafkaPluginAdapter(plugin, calls, groupShare, System::nanoTime);
    }

    /**
     * Returns the timeout and backoff for requesting descriptions. They are only read from the plugin's settings if the
     * plugin extends {@code TopologyDescriptionStore}, because other plugins may give the same keys a different
     * meaning.
     */
    private static StoreSettings pushSettings(StreamsGroupTopologyDescriptionPlugin plugin, ServiceSetup setup) {
        return plugin instanceof TopologyDescriptionStore
                ? StoreSettings.of(setup.settings().pluginConfig())
                : StoreSettings.DEFAULTS;
    }

    @Override
    public void close() {
        closeIf(running -> true);
        closeCopy();
    }
}
