package dev.topoxy.monitor.uptime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.uptime.SimulatedBrokers.Access;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An open alarm ends only by evidence, and evidence does end it. A seed chooses how three applications die, what then
 * happens to the brokers and the proxies, and what finally ends each alarm. {@code -Dtopoxy.alarms.seeds} sets the
 * number of seeds, and {@code -Dtopoxy.alarms.seed} repeats one.
 */
@Tag("long")
class SeededAlarmsTest {

    private enum Death {
        AFTER_COMMITS,
        AT_FIRST_RECORD,
        IN_INIT
    }

    /** Something that is no evidence that a problem has ended. */
    private enum Disturbance {
        BROKERS_RESTART,
        BROKERS_ARE_DOWN,
        PROXY_RESTARTS,
        PROXY_CRASHES,
        HOURS_PASS,
        A_NIGHT_PASSES
    }

    private enum Evidence {
        RECOVERY,
        GROUP_DELETED_THROUGH_PROXY,
        GROUP_DELETED_AT_BROKERS,
        TOPIC_DELETED,
        RETENTION
    }

    /** An application that is down, with its last client. */
    private record Victim(String group, Death death, boolean wasReset, boolean hadSidecar, SimulatedClient client) {}

    private final World world = new World();
    private final List<SimulatedProxy> gateways = List.of(
            new SimulatedProxy(world, "gateway-a", Mode.GATEWAY, Access.ALLOWED),
            new SimulatedProxy(world, "gateway-b", Mode.GATEWAY, Access.ALLOWED));
    private final SimulatedProxy viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, Access.ALLOWED);
    private final List<Victim> victims = new ArrayList<>();
    private final List<Object> story = new ArrayList<>();
    private SplittableRandom random = new SplittableRandom(0);

    static IntStream seeds() {
        Integer only = Integer.getInteger("topoxy.alarms.seed");
        return only != null ? IntStream.of(only) : IntStream.range(0, Integer.getInteger("topoxy.alarms.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void an_alarm_stays_open_until_there_is_evidence_of_its_end(int seed) {
        random = new SplittableRandom(seed);
        Stream.of("orders", "billing", "search").forEach(this::die);

        assertAlarmsStayOpen(random.nextInt(6, 30));
        for (int i = 0; i < 3; i++) {
            disturb(anyOf(Disturbance.values()));
            assertAlarmsStayOpen(9);
        }

        List<String> recovered = new ArrayList<>();
        for (Victim victim : List.copyOf(victims)) {
            Evidence evidence = anyOf(Evidence.values());
            end(victim, evidence);
            if (evidence == Evidence.RECOVERY) {
                recovered.add(victim.group);
            }
        }
        world.skipToDay(8);
        world.run(120);
        assertThat(world.measure(20))
                .as("traces after %s", story)
                .allMatch(line ->
                        line.startsWith("the store") || recovered.stream().anyMatch(line::contains));
    }

    private <T> T anyOf(T[] choices) {
        T choice = choices[random.nextInt(choices.length)];
        story.add(choice);
        return choice;
    }

    private SimulatedProxy anyGateway() {
        return gateways.get(random.nextInt(gateways.size()));
    }

    private SimulatedClient start(String group, SimulatedProxy proxy) {
        return new SimulatedClient(world, proxy, Protocol.STREAMS, group, "member-" + story.size(), group + "-input");
    }

    private void die(String group) {
        world.brokers.end(group + "-input");
        boolean hasSidecar = random.nextInt(3) == 0;
        SimulatedProxy proxy =
                hasSidecar ? new SimulatedProxy(world, "sidecar", Mode.SIDECAR, Access.ALLOWED) : anyGateway();
        world.run(30);
        boolean isReset = random.nextBoolean();
        if (isReset) {
            reset(group, proxy);
        }
        Death death = anyOf(Death.values());
        SimulatedClient client = start(group, proxy);
        switch (death) {
            case AFTER_COMMITS -> {
                client.fetchFirstRecord();
                world.run(60);
            }
            case AT_FIRST_RECORD -> client.fetchFirstRecord();
            case IN_INIT -> client.lookUpOffset();
        }
        if (random.nextBoolean()) {
            client.leave();
        } else {
            client.crash();
        }
        world.run(20);
        if (hasSidecar) {
            proxy.kill();
        }
        Victim victim = new Victim(group, death, isReset, hasSidecar, client);
        for (int i = 0; i < 10; i++) {
            world.run(10);
            assertThat(world.proxies)
                    .as("%s is not deleted", victim)
                    .noneMatch(each -> each.applications().isDeleted(group));
        }
        victims.add(victim);
    }

    /** Runs an earlier version until it has an alarm, and deletes its group. */
    private void reset(String group, SimulatedProxy proxy) {
        SimulatedClient earlier = start(group, proxy);
        world.run(60);
        earlier.leave();
        world.run(90);
        earlier.deleteGroupThrough(random.nextBoolean() ? proxy : anyGateway());
        world.step(Duration.ofSeconds(1));
        world.run(10 * random.nextInt(3) * random.nextInt(10));
    }

    private void disturb(Disturbance disturbance) {
        switch (disturbance) {
            case BROKERS_RESTART -> world.restartBrokers();
            case BROKERS_ARE_DOWN -> {
                world.brokers.areDown = true;
                assertAlarmsStayOpen(70);
                world.brokers.areDown = false;
            }
            case PROXY_RESTARTS, PROXY_CRASHES -> {
                // After a crash, the saved state may be five minutes old.
                assertAlarmsStayOpen(disturbance == Disturbance.PROXY_CRASHES ? 25 : 0);
                // Sometimes all at once, so that only the store remembers.
                List<SimulatedProxy> chosen = random.nextBoolean()
                        ? List.copyOf(world.proxies)
                        : List.of(random.nextBoolean() ? viewer : anyGateway());
                chosen.forEach(each -> each.restart(disturbance == Disturbance.PROXY_RESTARTS));
            }
            case HOURS_PASS -> world.skipHours(2);
            case A_NIGHT_PASSES -> world.skipHours(12);
        }
    }

    /**
     * The law: after each step, every proxy reports every application that is down. If records already waited when it
     * died, it may also hang, and is then reported as making no progress.
     */
    private void assertAlarmsStayOpen(int steps) {
        for (int i = 0; i < steps; i++) {
            world.run(10);
            for (Victim victim : victims) {
                assertThat(world.proxies)
                        .allSatisfy(proxy -> assertThat(proxy.applications()
                                        .verdictOn(victim.group)
                                        .problems())
                                .as("%s at %s after %s", victim, world.time.instant(), story)
                                .extracting(Problem::kind)
                                .containsAnyOf(Problem.Kind.STOPPED, Problem.Kind.NO_PROGRESS));
            }
        }
    }

    /** The opposite law, without which a fleet that never ends an alarm would pass. The other alarms stay open. */
    private void end(Victim victim, Evidence evidence) {
        // Brokers delete a group without offsets by themselves, so its absence proves nothing.
        if (evidence == Evidence.RETENTION
                || (evidence == Evidence.GROUP_DELETED_AT_BROKERS && victim.death != Death.AFTER_COMMITS)) {
            return;
        }
        victims.remove(victim);
        switch (evidence) {
            case RECOVERY -> start(victim.group, anyGateway());
            case GROUP_DELETED_THROUGH_PROXY -> victim.client.deleteGroupThrough(anyGateway());
            case TOPIC_DELETED -> world.brokers.deleteTopic(victim.group + "-input");
            default -> world.brokers.deleteGroup(victim.group);
        }
        assertAlarmsStayOpen(30);

        for (SimulatedProxy proxy : world.proxies) {
            Applications all = proxy.applications();
            String subject = victim + " at " + proxy + " after " + story;
            assertThat(all.verdictOn(victim.group).problems()).as(subject).isEmpty();
            // A webhook gets the end of a problem for these two results only.
            if (evidence == Evidence.RECOVERY) {
                assertThat(all.verdictOn(victim.group).status()).as(subject).isEqualTo(Verdict.Status.HEALTHY);
            } else {
                assertThat(all.isDeleted(victim.group)).as(subject).isTrue();
                assertThat(all.diagnosed())
                        .as(subject)
                        .noneMatch(each -> each.name().equals(victim.group));
            }
        }
    }
}
