package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.FleetExchange;
import dev.topoxy.monitor.share.fleet.FleetLink;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.SharedSection;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the sidecars of an application whose changelog is not compacted, and whose input is about to expire. */
class SidecarAnswerExchangeTest {
    private static final String CHANGELOG = "shop-counts-changelog";

    private final VirtualTime time = new VirtualTime(Instant.parse("2030-01-01T00:00:00Z"));
    private final StubbedTopics brokers = new StubbedTopics();
    private final List<Sidecar> sidecars = new ArrayList<>();

    private record Sidecar(RiskChecks checks, FleetExchange exchange) {}

    /** Makes the application one with clients at a sidecar. */
    private record Client() {}

    private void start(int count) {
        brokers.firstRecord = time.instant().minus(Duration.ofDays(6));
        for (int i = 0; i < count; i++) {
            HeapShare share = HeapShare.unlimited();
            Fleet fleet = new Fleet(
                    new GroupRegistry(share, time::nanoTime, time), Duration.ofSeconds(10), share, time::nanoTime);
            fleet.share(
                    "client",
                    Client.class,
                    new SharedSection.Source<>(() -> Set.of("shop"), "shop"::equals, any -> Optional.of(new Client())));
            sidecars.add(new Sidecar(
                    new RiskChecks(
                            "main",
                            Mode.SIDECAR,
                            fleet,
                            brokers,
                            any -> ClientSettings.NONE,
                            share,
                            Clocks.inline(time)),
                    new FleetExchange(fleet, Mode.GATEWAY, Optional.empty(), share, time::nanoTime, time)));
            time.advance(Duration.ofMillis(1));
        }
    }

    private Application shop() {
        Instant now = time.instant();
        var topology = new PartialTopology(List.of(), List.of(CHANGELOG), true, List.of(), List.of(), true);
        return Application.builder("shop", now)
                .topology(new ObservedTopologyState(
                        Optional.of(topology), now, Optional.empty(), Optional.empty(), List.of()))
                .offsets(Offsets.group(Offsets.partition("in", 0, 0, 864_000, now.minusSeconds(90), now)))
                .build();
    }

    private int queriesInTenMinutes() {
        brokers.asked.clear();
        for (int round = 0; round < 60; round++) {
            for (Sidecar each : sidecars) {
                each.checks.inspect(shop(), RiskFixture.topicsOf(shop(), each.checks), List.of());
                each.checks.askBrokers();
                FleetLink.send(
                        each.exchange, sidecars.stream().map(Sidecar::exchange).toList());
            }
            time.advance(Duration.ofSeconds(10));
        }
        return brokers.asked.size();
    }

    private List<Risk.Kind> risksAt(Sidecar sidecar) {
        return sidecar.checks.report(shop(), RiskFixture.topicsOf(shop(), sidecar.checks)).risks().stream()
                .map(Risk::kind)
                .toList();
    }

    @Test
    void ten_ask_no_more_than_one_and_know_as_much() {
        start(1);
        int alone = queriesInTenMinutes();
        start(9);

        assertThat(queriesInTenMinutes()).isBetween(1, alone);
        assertThat(sidecars)
                .allSatisfy(each -> assertThat(risksAt(each))
                        .containsExactly(
                                Risk.Kind.UNREAD_RECORDS_EXPIRE,
                                Risk.Kind.OFFSETS_EXPIRE,
                                Risk.Kind.CHANGELOG_NOT_COMPACTED));
    }

    @Test
    void another_takes_over_when_the_oldest_has_gone() {
        start(3);
        queriesInTenMinutes();

        sidecars.remove(0);
        brokers.configs.put(CHANGELOG, Map.of("cleanup.policy", "compact"));
        queriesInTenMinutes();

        assertThat(sidecars)
                .allSatisfy(each -> assertThat(risksAt(each))
                        .containsExactly(Risk.Kind.UNREAD_RECORDS_EXPIRE, Risk.Kind.OFFSETS_EXPIRE));
    }
}
