package dev.topoxy.monitor.uptime;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.VirtualTime.VirtualProcess;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.uptime.SimulatedBrokers.Access;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A real model with the {@code kafka} store, and its connection to the other proxies. */
final class SimulatedProxy implements FleetTransport {

    /** Has room for about 100 records. */
    private static final int SIDECAR_INDEX_BYTES = 20_000;

    private static final DeclaredLimitsByPattern JOBS =
            new DeclaredLimitsByPattern(List.of(new DeclaredLimitsByPattern.Entry(
                    "job-*", new DeclaredLimits(Optional.empty(), Optional.of(Duration.ofDays(2)), Set.of()))));

    private final World world;
    private final String name;
    private final Mode mode;
    private final Access access;
    private VirtualProcess process;
    private ClusterModel model;
    private Receiver receiver = (group, message) -> {};
    private GroupSubscription subscription = GroupSubscription.in(Set.of());

    SimulatedProxy(World world, String name, Mode mode, Access access) {
        this.world = world;
        this.name = name;
        this.mode = mode;
        this.access = access;
        start();
    }

    private void start() {
        process = world.time.newProcess();
        var store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(
                world.store.checkpoints(newIndex()), Optional.of(world.store.timelines(newIndex()))));
        model = TestModel.on(process.runner())
                .mode(mode)
                .descriptions(store)
                .norms(JOBS)
                .queries(world.brokers.queries(access, subject -> world.footprint.add(name + " queries " + subject)))
                .fleet((forSidecars, interval, opened) -> {
                    receiver = opened;
                    return Optional.of(this);
                })
                .start();
        world.proxies.add(this);
    }

    private HeapShare newIndex() {
        return mode == Mode.SIDECAR ? HeapShare.ofBytes(SIDECAR_INDEX_BYTES) : HeapShare.unlimited();
    }

    void kill() {
        process.kill();
        world.proxies.remove(this);
    }

    void restart(boolean gracefully) {
        if (gracefully) {
            model.close();
        }
        kill();
        start();
    }

    ClusterModel model() {
        return model;
    }

    Applications applications() {
        return model.applications().orElseThrow();
    }

    /** Lets each periodic task run only once in the next step of the clock, at its end. */
    void prepareStep(Duration length) {
        process.pause(length);
        if (world.brokers.areDown) {
            receiver.cutOff("The brokers are down.");
        } else {
            subscription = receiver.subscription();
            receiver.receiving(subscription);
        }
    }

    /** Adds what the application metrics are made of. */
    void addSeries(Footprint footprint) {
        for (Verdict verdict : applications().diagnosed()) {
            footprint.add("%s exports %s as %s with problems %s and lag in %s"
                    .formatted(
                            name,
                            verdict.name(),
                            verdict.status(),
                            verdict.findings().exported(),
                            verdict.offsetsHere().topics()));
        }
    }

    @Override
    public boolean send(String groupId, byte[] message) {
        // The producer accepts a message before it knows that the brokers are down.
        if (!world.brokers.areDown && !groupId.isEmpty()) {
            world.footprint.addSummary(name, groupId, message);
            world.proxies.stream()
                    .filter(each -> each.subscription.includes(groupId))
                    .forEach(each -> each.receiver.receive(groupId, message));
        }
        return true;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return name;
    }
}
