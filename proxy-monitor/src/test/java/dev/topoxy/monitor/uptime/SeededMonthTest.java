package dev.topoxy.monitor.uptime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.uptime.SimulatedBrokers.Access;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a proxy sends, requests, stores, exports and logs follows what is alive. {@code -Dtopoxy.month.seeds} sets the
 * number of seeds, and {@code -Dtopoxy.month.seed} repeats one.
 */
@Tag("long")
class SeededMonthTest {

    static IntStream seeds() {
        Integer only = Integer.getInteger("topoxy.month.seed");
        return only != null ? IntStream.of(only) : IntStream.range(0, Integer.getInteger("topoxy.month.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void on_day_30_a_fleet_is_like_one_that_never_saw_what_is_gone(int seed) {
        var month = new Month(seed);

        month.play();

        assertThat(month.footprintOnDay(30))
                .contains("gateway-a summarizes orders 6 times", "the store has checkpoint@main:orders")
                .containsExactlyElementsOf(new Month(seed).footprintOnDay(3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_sidecar_deletes_expired_checkpoints_among_more_live_ones_than_it_can_index(int seed) throws IOException {
        var random = new SplittableRandom(seed);
        var world = new World();
        var sidecar = new SimulatedProxy(world, "sidecar", Mode.SIDECAR, Access.ALLOWED);
        GroupRecords otherSidecars = world.store.checkpoints(HeapShare.unlimited());
        int live = random.nextInt(150, 400);
        int lastStart = 3 * random.nextInt(5, 10);

        for (int day = 0; day < 30; day += 3) {
            write(otherSidecars, "gone-" + day + "-", day < 14 ? random.nextInt(1, 5) : 0);
            world.run(10);
            write(otherSidecars, "live-", live);
            // A full index may drop a record while older ones are still being renewed. The next start finds it.
            if (day == lastStart || (day < lastStart && random.nextInt(4) == 0)) {
                sidecar.restart(random.nextBoolean());
            }
            world.skipToDay(day + 3);
        }

        assertThat(world.store.keys()).filteredOn(key -> key.contains("gone")).isEmpty();
        assertThat(world.store.keys()).hasSize(live);
    }

    @Test
    void of_the_groups_that_tests_have_invented_only_the_last_one_stays() {
        var world = new World();
        var gateway = new SimulatedProxy(world, "gateway", Mode.GATEWAY, Access.ALLOWED);
        var viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, Access.ALLOWED);
        List<String> groups =
                Stream.generate(() -> "test-" + UUID.randomUUID()).limit(3).toList();

        for (String group : groups) {
            var client = new SimulatedClient(world, gateway, Protocol.CONSUMER, group, "member", "payments");
            world.run(60);
            client.leave();
        }
        world.run(720);

        assertThat(viewer.applications().diagnosed()).extracting(Verdict::name).containsExactly(groups.get(2));
    }

    @Test
    void short_lived_consumers_that_never_commit_are_forgotten_after_ten_minutes() {
        var world = new World();
        var gateway = new SimulatedProxy(world, "gateway", Mode.GATEWAY, Access.ALLOWED);
        var viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, Access.ALLOWED);
        world.run(90);
        for (String group : List.of("console-consumer-1", "peek")) {
            new SimulatedClient(world, gateway, Protocol.CONSUMER, group, "member", "payments").leave();
        }

        world.run(540);
        assertThat(viewer.applications().diagnosed()).hasSize(2);

        world.run(120);
        assertThat(world.proxies)
                .allMatch(proxy -> proxy.applications().diagnosed().isEmpty());
    }

    @Test
    void a_viewer_without_queries_learns_of_a_deletion_just_before_an_outage() {
        var world = new World();
        var gateway = new SimulatedProxy(world, "gateway", Mode.GATEWAY, Access.NO_QUERIES);
        var viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, Access.NO_QUERIES);
        var client = new SimulatedClient(world, gateway, Protocol.STREAMS, "shop", "member", "payments");
        world.run(60);
        client.leave();
        world.run(90);
        assertThat(viewer.applications().diagnosed()).hasSize(1);

        client.deleteGroupThrough(gateway);
        world.restartBrokers();
        world.run(300);

        assertThat(viewer.applications().diagnosed()).isEmpty();
    }

    @Test
    void the_sidecars_of_an_application_that_keeps_dying_before_its_first_commit_do_not_pile_up() throws IOException {
        var world = new World();
        var viewer = new SimulatedProxy(world, "viewer", Mode.VIEWER, Access.ALLOWED);
        GroupRecords checkpoints = world.store.checkpoints(HeapShare.unlimited());
        world.brokers.end("payments");
        List<Integer> sizes = new ArrayList<>();

        for (int pod = 0; pod < 12; pod++) {
            var sidecar = new SimulatedProxy(world, "sidecar", Mode.SIDECAR, Access.ALLOWED);
            var client = new SimulatedClient(world, sidecar, Protocol.STREAMS, "shop", "member-" + pod, "payments");
            client.fetchFirstRecord();
            client.leave();
            world.run(20);
            sidecar.kill();
            world.skipHours(2);
            sizes.add(checkpoints.read("shop").orElseThrow().length);
        }
        world.run(120);

        assertThat(viewer.applications().verdictOn("shop").problems()).isNotEmpty();
        assertThat(sizes.get(11)).isCloseTo(sizes.get(3), withinPercentage(25));
    }

    private static void write(GroupRecords checkpoints, String prefix, int groups) throws IOException {
        for (int i = 0; i < groups; i++) {
            checkpoints.write(prefix + i, new byte[1]);
        }
    }
}
