package dev.topoxy.monitor.uptime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.uptime.SimulatedBrokers.Access;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Two gateways, a viewer and one lasting application. A seed chooses what else comes and goes. */
final class Month {

    /** How a temporary group ends. */
    enum Fate {
        STOPPED,
        JOB,
        CONSOLE_CONSUMER,
        CRASHED_WITH_SIDECAR,
        DELETED_THROUGH_PROXY,
        DELETED_AT_BROKERS,
        DELETED_AFTER_ERROR,
        DELETED_WITH_TOPIC
    }

    private record Visitor(String group, Fate fate, SimulatedProxy proxy, SimulatedClient client) {}

    private static final String RESIDENT = "orders";

    private final World world = new World();
    private final Random random;
    private final boolean mayQuery;
    private final Access access;
    private final List<SimulatedProxy> gateways;
    private final SimulatedProxy viewer;
    private SimulatedClient resident;
    private int visitors;

    Month(int seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        access = List.of(Access.ALLOWED, Access.DENIED, Access.ALLOWED, Access.NO_QUERIES)
                .get(seed % 4);
        mayQuery = access == Access.ALLOWED;
        gateways = List.of(
                new SimulatedProxy(world, "gateway-a", Mode.GATEWAY, access),
                new SimulatedProxy(world, "gateway-b", Mode.GATEWAY, access));
        viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, access);
        resident = startResident("member", "payments");
        world.run(20);
    }

    private SimulatedClient startResident(String memberId, String topic) {
        return new SimulatedClient(world, gateways.get(0), Protocol.CONSUMER, RESIDENT, memberId, topic);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Lets each fate happen once in the first days, and disturbs the fleet while their retention passes. */
    void play() {
        List<Fate> fates = new ArrayList<>(List.of(Fate.values()));
        Collections.shuffle(fates, random);
        int split = 1 + random.nextInt(fates.size() - 1);
        visit(fates.subList(0, split));
        world.skipToDay(1 + random.nextInt(3));
        visit(fates.subList(split, fates.size()));
        changeResident();
        for (int day : List.of(5, 15 + random.nextInt(10))) {
            world.skipToDay(day);
            disturb();
        }
    }

    SortedSet<String> footprintOnDay(int day) {
        world.skipToDay(day);
        world.run(120);
        return world.measure(60);
    }

    private void visit(List<Fate> fates) {
        List<Visitor> all = fates.stream().map(this::arrive).toList();
        world.run(20);
        if (random.nextBoolean()) {
            world.step(RetentionPeriods.SHORT_LIFE);
        }
        all.stream()
                .filter(each -> each.fate != Fate.CRASHED_WITH_SIDECAR)
                .forEach(each -> each.client.moveTo(anyOf(gateways)));
        world.run(90);
        all.forEach(this::stop);
        world.run(10 * random.nextInt(10));
        all.forEach(this::delete);
        world.run(10 * random.nextInt(4));
        if (random.nextBoolean()) {
            world.restartBrokers();
        }
        // Without queries, a proxy that restarts loses sight of stopped groups.
        boolean restarts = mayQuery && random.nextBoolean();
        if (restarts) {
            anyOf(world.proxies).restart(random.nextBoolean());
        }
        world.run(290);
        // A restarted proxy may keep a problem that it cannot confirm for an hour.
        assertNoTraceOf(all.stream().filter(this::isKnownToBeDeleted), restarts ? "summarizes" : "");
        all.forEach(this::assertStillShown);

        world.skipHours(3);
        world.run(90);
        assertNoTraceOf(
                all.stream().filter(each -> isKnownToBeDeleted(each) || each.fate == Fate.CONSOLE_CONSUMER), "");
        // Without queries, a viewer keeps the last summary of a sidecar for only an hour.
        all.stream()
                .filter(each -> mayQuery || each.fate != Fate.CRASHED_WITH_SIDECAR)
                .forEach(this::assertStillShown);
    }

    private Visitor arrive(Fate fate) {
        String group = fate.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + ++visitors;
        SimulatedProxy proxy = fate == Fate.CRASHED_WITH_SIDECAR
                ? new SimulatedProxy(world, "sidecar", Mode.SIDECAR, access)
                : anyOf(gateways);
        Protocol protocol =
                fate == Fate.CONSOLE_CONSUMER || random.nextBoolean() ? Protocol.CONSUMER : Protocol.STREAMS;
        return new Visitor(
                group, fate, proxy, new SimulatedClient(world, proxy, protocol, group, "member", group + "-input"));
    }

    private void stop(Visitor visitor) {
        switch (visitor.fate) {
            case CRASHED_WITH_SIDECAR -> {
                visitor.proxy.kill();
                visitor.client.crash();
            }
            case DELETED_AFTER_ERROR -> visitor.client.dieOfMissingAcl();
            default -> visitor.client.leave();
        }
    }

    private void delete(Visitor visitor) {
        switch (visitor.fate) {
            case DELETED_THROUGH_PROXY -> visitor.client.deleteGroupThrough(anyOf(gateways));
            case DELETED_AT_BROKERS, DELETED_AFTER_ERROR -> world.brokers.deleteGroup(visitor.group);
            case DELETED_WITH_TOPIC -> world.brokers.deleteTopic(visitor.group + "-input");
            default -> {}
        }
    }

    private boolean isKnownToBeDeleted(Visitor visitor) {
        return switch (visitor.fate) {
            case DELETED_THROUGH_PROXY -> true;
            case DELETED_AT_BROKERS, DELETED_AFTER_ERROR, DELETED_WITH_TOPIC -> mayQuery;
            default -> false;
        };
    }

    /** Deploys a version of the lasting application that reads another topic, and rolls it back. */
    private void changeResident() {
        resident.leave();
        resident = startResident(Footprint.TEMPORARY + "member", Footprint.TEMPORARY + "topic");
        world.run(30);
        resident.leave();
        resident = startResident("member", "payments");
        world.brokers.deleteTopic(Footprint.TEMPORARY + "topic");
        world.run(30);
    }

    private void disturb() {
        if (random.nextBoolean()) {
            world.restartBrokers();
        } else {
            anyOf(world.proxies).restart(random.nextBoolean());
        }
        world.run(60);
        world.skipHours(2);
    }

    /** Checks the lines of the footprint that contain a text, except for stored records, whose retention is longer. */
    private void assertNoTraceOf(Stream<Visitor> gone, String text) {
        List<String> groups = gone.map(Visitor::group).toList();
        assertThat(world.measure(20))
                .filteredOn(
                        line -> !line.startsWith("the store") && groups.stream().anyMatch(line::contains))
                .filteredOn(line -> line.contains(text))
                .as("traces of groups that are gone, at %s", world.time.instant())
                .isEmpty();
    }

    /** The opposite law, without which a fleet that forgets everything would pass. */
    private void assertStillShown(Visitor visitor) {
        if (!Set.of(Fate.STOPPED, Fate.JOB, Fate.CRASHED_WITH_SIDECAR).contains(visitor.fate)) {
            return;
        }
        String subject = visitor.group + " in the viewer at " + world.time.instant();
        Verdict verdict = viewer.applications().verdictOn(visitor.group);
        assertThat(verdict.application().offsets().partitions()).as(subject).hasSize(1);
        if (visitor.fate == Fate.JOB) {
            assertThat(verdict.problems()).as(subject).isEmpty();
        } else if (mayQuery) {
            assertThat(verdict.problems()).as(subject).extracting(Problem::kind).contains(Problem.Kind.STOPPED);
        }
    }
}
