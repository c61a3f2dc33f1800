package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.server.SimulatedGateway.Producer;
import dev.topoxy.core.server.SimulatedNetwork.Cluster;
import dev.topoxy.core.server.SimulatedNetwork.Fault;
import dev.topoxy.core.server.SimulatedNetwork.Host;
import dev.topoxy.core.testkit.LogCapture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Plays seeded stories of addresses that move, hang, refuse and change hands to two gateways, in virtual time. Half of the
 * laws forbid something. The others demand that records flow, so a gateway that refuses all clients fails too.
 */
class SeededAddressesTest {

    private static final int SEEDS = Integer.getInteger("topoxy.addresses.seeds", 200);
    private static final int EPISODES = 6;
    private static final HostPort BOOTSTRAP = HostPort.parse("kafka:9092");

    /** How many seconds later than directly records may flow. */
    private static final int GRACE = 10;

    private enum Law {
        NO_RECORD_REACHES_A_CLUSTER_THAT_NO_BOOTSTRAP_SERVER_LEADS_TO,
        MOVED_BROKERS_ARE_FOLLOWED,
        NO_RECORD_LEAVES_A_CLUSTER_THAT_LIVES_OR_PAUSES,
        A_DEAD_CLUSTER_IS_LEFT,
        NEW_CLIENTS_WAIT_AFTER_A_SWITCH,
        RUNNING_CLIENTS_GO_ON_AFTER_A_SWITCH,
        A_CORRECTED_SWITCH_ENDS_THE_WAIT
    }

    private static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final Law law;

        Violation(Law law, String detail) {
            super(detail);
            this.law = law;
        }
    }

    private final Set<Law> checked = EnumSet.noneOf(Law.class);

    @Test
    void all_laws_hold_in_all_stories() {
        Map<Law, Map<Integer, String>> broken = new EnumMap<>(Law.class);
        try (LogCapture unused = LogCapture.of(AddressBook.class)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                try {
                    new Story(seed).play();
                } catch (Violation e) {
                    broken.computeIfAbsent(e.law, law -> new TreeMap<>()).put(seed, String.valueOf(e.getMessage()));
                }
            }
        }
        assertThat(broken.entrySet())
                .map(law -> law.getKey() + " in " + law.getValue().size() + " stories, such as "
                        + law.getValue().entrySet().iterator().next())
                .isEmpty();
        assertThat(checked).containsExactlyInAnyOrder(Law.values());
    }

    private final class Story {
        private final Random random;
        private final SimulatedNetwork network = new SimulatedNetwork();
        private final List<SimulatedGateway> gateways = List.of(
                new SimulatedGateway(network, List.of(BOOTSTRAP)), new SimulatedGateway(network, List.of(BOOTSTRAP)));
        private final List<String> events = new ArrayList<>();
        private final Map<Producer, Integer> records = new HashMap<>();

        /** The only cluster that records may reach. */
        private Cluster home;

        private int clusters;

        Story(int seed) {
            // Consecutive seeds would begin with similar numbers.
            random = new Random(new Random(seed).nextLong());
            home = network.start(newCluster("cluster", network.newAddresses(1 + random.nextInt(3))));
        }

        void play() {
            put(BOOTSTRAP, home);
            expectRecords(Law.MOVED_BROKERS_ARE_FOLLOWED, startProducers(), GRACE);
            for (int i = 0; i < EPISODES; i++) {
                events.clear();
                for (SimulatedGateway gateway : gateways) {
                    gateway.stopProducers();
                    if (random.nextBoolean()) {
                        expectRecords(Law.MOVED_BROKERS_ARE_FOLLOWED, List.of(gateway.startProducer()), GRACE);
                    }
                }
                run(random.nextInt(20));
                if (random.nextBoolean()) {
                    moveBrokers();
                } else {
                    switchBootstrapServer();
                }
            }
        }

        /** Some or all brokers vanish, and return at their own, each other's or new addresses. */
        private void moveBrokers() {
            List<HostPort> before = home.brokers();
            List<HostPort> vanished = random.nextBoolean() ? before : before.subList(0, 1);
            vanished.forEach(address -> put(address, faultOrStranger(address)));
            if (vanished.size() == before.size()) {
                put(BOOTSTRAP, pick(List.of(Fault.values())));
            }
            if (random.nextBoolean()) {
                pick(gateways).startProducer();
            }
            run(random.nextInt(60));

            List<HostPort> after =
                    new ArrayList<>(random.nextInt(3) == 0 ? vanished : network.newAddresses(vanished.size()));
            Collections.shuffle(after, random);
            after.addAll(before.subList(vanished.size(), before.size()));
            home = network.start(new Cluster(home.id(), after));
            put(BOOTSTRAP, home);
            vanished.stream()
                    .filter(address -> !after.contains(address) && random.nextBoolean())
                    .forEach(address -> put(address, faultOrStranger(address)));

            expectRecords(Law.MOVED_BROKERS_ARE_FOLLOWED, producers(), slowestDirectClient(before) + GRACE);
            expectRecords(Law.MOVED_BROKERS_ARE_FOLLOWED, startProducers(), GRACE);
        }

        /** The bootstrap server leads to another cluster. Then that is corrected, or the old cluster dies. */
        private void switchBootstrapServer() {
            List<HostPort> old = home.brokers();
            Cluster next = network.start(newCluster("cluster", network.newAddresses(old.size())));
            List<Producer> running = producers();
            put(BOOTSTRAP, next);
            List<Producer> waiting = startProducers();
            run(random.nextInt(400));
            expectRecords(Law.RUNNING_CLIENTS_GO_ON_AFTER_A_SWITCH, running, GRACE);
            if (random.nextBoolean()) {
                old.forEach(address -> put(address, Fault.HANGS));
                run(random.nextInt(old.size() == 1 ? 28 : 280));
                network.start(home);
                events.add(network.second() + " s: the pause ends");
                run(2 * GRACE);
            }
            check(Law.NEW_CLIENTS_WAIT_AFTER_A_SWITCH, waiting.stream().noneMatch(records::containsKey));

            if (random.nextBoolean()) {
                put(BOOTSTRAP, home);
                expectRecords(Law.A_CORRECTED_SWITCH_ENDS_THE_WAIT, waiting, GRACE);
                return;
            }
            if (random.nextInt(4) == 0) {
                next = network.start(new Cluster(next.id(), old));
                put(BOOTSTRAP, next);
            } else {
                old.forEach(address -> put(address, pick(List.of(Fault.values()))));
            }
            home = next;
            long silent = old.stream()
                    .filter(address -> network.at(address) instanceof Fault fault && fault.seconds > 0)
                    .count();
            // The times of the manual. They begin with the next search, which may be ten seconds away.
            int failover = 10 + (silent == 0 ? 0 : silent == 1 ? 30 : 300);
            expectRecords(Law.A_DEAD_CLUSTER_IS_LEFT, waiting, failover + GRACE);
            expectRecords(Law.A_DEAD_CLUSTER_IS_LEFT, running, slowestDirectClient(old) + GRACE);
        }

        /** A direct client may have just begun to wait, and then tries each old address before its bootstrap server. */
        private int slowestDirectClient(List<HostPort> old) {
            return Fault.HANGS.seconds
                    + old.stream()
                            .mapToInt(address -> network.at(address) instanceof Fault fault ? fault.seconds : 0)
                            .sum();
        }

        private Host faultOrStranger(HostPort address) {
            return random.nextInt(4) == 0 ? newCluster("stranger", List.of(address)) : pick(List.of(Fault.values()));
        }

        private Cluster newCluster(String kind, List<HostPort> brokers) {
            return new Cluster(kind + "-" + ++clusters, brokers);
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void put(HostPort address, Host host) {
            events.add(network.second() + " s: " + address + " " + host);
            network.put(address, host);
        }

        private List<Producer> producers() {
            return gateways.stream().flatMap(each -> each.producers().stream()).toList();
        }

        private List<Producer> startProducers() {
            return gateways.stream().map(SimulatedGateway::startProducer).toList();
        }

        /** Runs until each of these producers has written to each node. */
        private void expectRecords(Law law, List<Producer> some, int seconds) {
            some.forEach(records::remove);
            int nodes = home.brokers().size();
            long deadline = network.second() + seconds + nodes;
            while (some.stream().anyMatch(producer -> records.getOrDefault(producer, 0) < nodes)) {
                check(law, network.second() < deadline);
                run(1);
            }
        }

        private void run(int seconds) {
            for (int i = 0; i < seconds; i++) {
                network.tick();
                gateways.forEach(SimulatedGateway::runOneSecond);
                for (Producer producer : producers()) {
                    for (String cluster : producer.takeWritten()) {
                        check(
                                Law.NO_RECORD_REACHES_A_CLUSTER_THAT_NO_BOOTSTRAP_SERVER_LEADS_TO,
                                !cluster.startsWith("stranger"));
                        check(Law.NO_RECORD_LEAVES_A_CLUSTER_THAT_LIVES_OR_PAUSES, cluster.equals(home.id()));
                        records.merge(producer, 1, Integer::sum);
                    }
                }
            }
        }

        private void check(Law law, boolean holds) {
            checked.add(law);
            if (!holds) {
                throw new Violation(law, "at " + network.second() + " s, after " + events);
            }
        }
    }
}
