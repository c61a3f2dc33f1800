package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.TopologyDescriptionStore;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the description store or plugin of a cluster, and replaces the store or plugin when its settings change.
 * Filters keep using this same object across such changes. While no store or plugin is running, calls fail with errors
 * that clients retry.
 *
 * <p>A change of settings has three steps: {@link #release}, {@link #start} and {@link #settle}. As long as
 * {@code settle} has not run, you can undo the change without losing descriptions, by running the three steps with the
 * previous settings. Only one thread at a time may call these methods.
 */
public final class ReloadableService extends ForwardingService {

    private static final Logger log = LoggerFactory.getLogger(ReloadableService.class);

    private record Running(ServiceSetup setup, LoadedPlugin plugin, AbstractDescriptionService service) {

        boolean canServe(Optional<ServiceSetup> next) {
            return next.filter(setup::hasSamePlugin).isPresent();
        }
    }

    private final String clusterName;
    private final PluginListener listener;
    private final HeapShare storeShare;
    private final HeapShare groupShare;

    /**
     * The description store or plugin in use. During a change, the list also has the memory store that is being
     * replaced.
     */
    private final List<Running> open = new ArrayList<>();

    private volatile @Nullable AbstractDescriptionService current;

    /** The service that copies a plugin's descriptions to a {@code kafka} description store, if that is configured. */
    private volatile Optional<CopyingDescriptionService> copy = Optional.empty();

    /**
     * Creates a service that must not be called before {@link #start}.
     *
     * @param clusterName the name of the cluster, for logs and thread names
     * @param listener the listener for all calls of the store or plugin
     * @param storeShare the heap budget for stored descriptions
     * @param groupShare the heap budget for the state of groups. That state can be evicted.
     */
    public ReloadableService(String clusterName, PluginListener listener, HeapShare storeShare, HeapShare groupShare) {
        this.clusterName = clusterName;
        this.listener = listener;
        this.storeShare = storeShare;
        this.groupShare = groupShare;
    }

    /**
     * Closes the running store or plugin if the next settings need a different instance. This comes first, because the
     * new instance may need the same directory or port. The memory store stays open, because closing it would lose its
     * descriptions.
     */
    public void release(Optional<ServiceSetup> next) {
        closeIf(running -> !running.canServe(next) && !running.setup.isMemory());
        if (!copy.map(CopyingDescriptionService::setup).equals(next.flatMap(ServiceSetup::copy))) {
            closeCopy();
        }
    }

    private void closeCopy() {
        copy.ifPresent(CopyingDescriptionService::close);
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
            var store = new ReloadableService(clusterName, PluginListener.NONE, storeShare, groupShare);
            store.start(next.copy().get(), policy, listening);
            copy = Optional.of(new CopyingDescriptionService(
                    next.copy().get(), store, this::running, groupShare, System::nanoTime));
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
        use(new Running(next, kept.plugin, sameCalls ? kept.service : newService(next, kept.plugin)));
        open.remove(kept);
        if (!sameCalls) {
            kept.service.stop();
        }
    }

    private void load(ServiceSetup setup, StartPolicy policy, CompletionStage<?> listening) throws PluginLoadException {
        String name = setup.settings().plugin();
        var loader = new PluginLoader(setup.settings());
        Optional<HistoryStore> builtIn = BuiltInStores.create(name, setup.cluster(), storeShare);
        if (builtIn.isPresent()) {
            if (policy == StartPolicy.RETRY && builtIn.get() instanceof KafkaTopologyStore kafka) {
                kafka.connectAfter(listening);
            }
            use(setup, loader.configure(builtIn.get()));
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
    public void settle(Optional<ServiceSetup> next) {
        closeIf(running -> !running.canServe(next));
    }

    private void use(ServiceSetup setup, LoadedPlugin plugin) {
        use(new Running(setup, plugin, newService(setup, plugin)));
    }

    private void use(Running running) {
        if (running.setup.settings().refresh() == RefreshMode.ON_RESTART
                && running.service.decidesPushes()
                && !running.service.refreshes(RefreshMode.AUTO)) {
            log.warn(
                    "With refresh: on-restart, plugin {} gets changed descriptions under new ids. Other proxies, and this"
                            + " one after a restart, may return an earlier description. If you run several proxies, remove"
                            + " the setting, or extend TopologyDescriptionStore.",
                    running.plugin.name());
        }
        open.add(running);
        current = running.service;
    }

    private synchronized void closeIf(Predicate<Running> condition) {
        List<Running> closing = open.stream().filter(condition).toList();
        open.removeAll(closing);
        closing.forEach(running -> running.service.close());
    }

    private AbstractDescriptionService newService(ServiceSetup setup, LoadedPlugin loaded) {
        var parts = new AbstractDescriptionService.Parts(
                new PluginCalls(
                        clusterName,
                        loaded,
                        setup.settings().pluginTimeout(),
                        setup.settings().pluginThreads(),
                        setup.settings().pluginQueue(),
                        listener,
                        System::nanoTime),
                setup.openLineage()
                        .map(catalog ->
                                new LineageExporter(clusterName, catalog, HttpWorker.RETRY_BACKOFF, storeShare)),
                groupShare,
                System::nanoTime);
        if (loaded.instance() instanceof PendingPlugin pending) {
            return new PendingService(pending, parts);
        }
        if (loaded.instance() instanceof HistoryStore store) {
            return new StoreService(store, parts);
        }
        if (loaded.instance() instanceof StreamsGroupTopologyDescriptionPlugin plugin) {
            return new PluginService(plugin, pushSettings(plugin, setup), parts);
        }
        var plugin = (org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin)
                loaded.instance();
        return new KafkaPluginService(plugin, parts);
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
    TopologyDescriptionService current() {
        Optional<CopyingDescriptionService> withCopy = copy;
        return withCopy.isPresent() ? withCopy.get() : running();
    }

    private TopologyDescriptionService running() {
        return Objects.requireNonNull(current, "The service has not been started");
    }

    /**
     * Tells the data catalog, if one is configured, about a topology version whose description no client has pushed.
     * May block while it decompresses the description.
     */
    public void exportLineage(String groupId, DescriptionVersion version) {
        Optional.ofNullable(current).ifPresent(service -> service.exportLineage(groupId, version));
    }

    @Override
    public void close() {
        closeIf(running -> true);
        closeCopy();
    }
}
