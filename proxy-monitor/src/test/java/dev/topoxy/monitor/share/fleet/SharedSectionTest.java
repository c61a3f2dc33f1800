package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import dev.topoxy.monitor.testkit.Heartbeats;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Passes the snapshots of a feature between proxies as the topic would. */
class SharedSectionTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Instant START = Instant.parse("2026-12-17T03:00:00Z");

    private record Commit(long offset, Instant time) {}

    private final AtomicLong nanos = new AtomicLong();
    private final Proxy sidecar = new Proxy(Mode.SIDECAR, Duration.ZERO);
    private final Proxy viewer = new Proxy(Mode.VIEWER, Duration.ZERO);

    private final class Proxy {
        private final Map<String, Commit> commits = new HashMap<>();
        private final HeapShare share = HeapShare.ofBytes(100_000);
        private final InstantSource clock;
        private final Fleet fleet;
        private final FleetExchange exchange;
        private final SharedSection<Commit> shared;
        private Duration jump = Duration.ZERO;

        private Proxy(Mode mode, Duration skew) {
            clock = () -> START.plus(skew).plus(jump).plusNanos(nanos.get());
            fleet = new Fleet(new GroupRegistry(share, nanos::get, clock), INTERVAL, share, nanos::get);
            exchange = new FleetExchange(fleet, mode, Optional.empty(), share, nanos::get, clock);
            shared = fleet.share(
                    "commit",
                    Commit.class,
                    new SharedSection.Source<>(
                            commits::keySet, commits::containsKey, group -> Optional.ofNullable(commits.get(group))));
        }

        private Proxy commit(String group, long offset) {
            commits.put(group, new Commit(offset, clock.instant()));
            return this;
        }

        private void sendTo(Proxy receiver) throws IOException {
            exchange.sendRound((group, message) -> {
                receiver.exchange.receive(group, message);
                return true;
            });
        }
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void a_group_without_members_is_shared_with_the_times_of_the_receiver() throws IOException {
        Proxy ahead = new Proxy(Mode.SIDECAR, Duration.ofHours(3)).commit("shop", 1);
        Proxy behind = new Proxy(Mode.SIDECAR, Duration.ofMinutes(-7)).commit("shop", 2);
        pass(Duration.ofSeconds(4));
        ahead.sendTo(viewer);
        pass(Duration.ofSeconds(1));
        behind.sendTo(viewer);

        assertThat(viewer.fleet.groupIds()).containsExactly("shop");
        assertThat(viewer.shared.current("shop")).containsExactly(new Commit(1, START), new Commit(2, START));
    }

    @Test
    void summaries_that_have_waited_for_the_brokers_keep_their_times() throws IOException {
        Proxy ahead = new Proxy(Mode.SIDECAR, Duration.ofHours(3)).commit("shop", 1);
        ahead.sendTo(viewer);
        List<byte[]> waiting = new ArrayList<>();
        for (int offset = 2; offset <= 3; offset++) {
            pass(INTERVAL);
            waiting.add(ahead.commit("shop", offset).exchange.summary("shop").orElseThrow());
        }
        pass(Duration.ofSeconds(70));

        for (int i = 0; i < waiting.size(); i++) {
            viewer.exchange.receive("shop", waiting.get(i));
            Instant sent = START.plus(INTERVAL.multipliedBy(i + 1));
            assertThat(viewer.shared.current("shop")).containsExactly(new Commit(i + 2, sent));
            assertThat(viewer.fleet.observed("shop").to()).isEqualTo(sent);
            assertThat(viewer.fleet.observed("shop").whyIncomplete())
                    .get()
                    .asString()
                    .contains("late");
        }

        pass(INTERVAL);
        ahead.commit("shop", 4).sendTo(viewer);
        assertOnTime(4);
    }

    @ParameterizedTest
    @CsvSource({"-7200, 0", "7200, 0", "0, -7200", "0, 7200"})
    void a_jump_of_either_clock_is_no_delay(int senderSeconds, int receiverSeconds) throws IOException {
        sidecar.commit("shop", 1).sendTo(viewer);
        pass(INTERVAL);
        sidecar.jump = Duration.ofSeconds(senderSeconds);
        viewer.jump = Duration.ofSeconds(receiverSeconds);
        sidecar.commit("shop", 2).sendTo(viewer);

        assertOnTime(2);
    }

    @Test
    void a_clock_that_was_set_back_during_a_silence_only_affects_one_summary() throws IOException {
        sidecar.commit("shop", 1).sendTo(viewer);
        pass(Duration.ofMinutes(2));
        sidecar.jump = Duration.ofMinutes(-1);
        sidecar.sendTo(viewer);
        pass(INTERVAL);
        sidecar.commit("shop", 2).sendTo(viewer);

        assertOnTime(2);
    }

    private void assertOnTime(long offset) {
        assertThat(viewer.shared.current("shop")).containsExactly(new Commit(offset, viewer.clock.instant()));
        assertThat(viewer.fleet.observed("shop")).isEqualTo(ObservedPeriod.until(viewer.clock.instant()));
    }

    @Test
    void a_section_only_lists_the_groups_for_which_it_is_sent() throws IOException {
        Heartbeats.observe(
                sidecar.fleet.groups(),
                new StreamsGroup("shop").join("m1"),
                new StreamsGroupHeartbeatResponseData().setMemberId("m1").setMemberEpoch(1),
                TestClient.ALICE);
        sidecar.sendTo(viewer);
        assertThat(viewer.shared.groupIds()).isEmpty();

        sidecar.commit("shop", 1).sendTo(viewer);
        assertThat(viewer.shared.groupIds()).containsExactly("shop");
    }

    @Test
    void the_last_word_of_a_proxy_stays_for_an_hour() throws IOException {
        sidecar.commit("shop", 1).sendTo(viewer);
        pass(Duration.ofMinutes(59));

        assertThat(viewer.fleet.groupIds()).containsExactly("shop");
        assertThat(viewer.shared.current("shop")).isEmpty();
        assertThat(viewer.shared.snapshots("shop"))
                .containsExactly(new SharedSection.Snapshot<>(new Commit(1, START), true));
        pass(Duration.ofMinutes(2));
        assertThat(viewer.fleet.groupIds()).isEmpty();
    }

    @Test
    void a_group_that_its_proxy_forgets_disappears_at_once() throws IOException {
        sidecar.commit("shop", 1).sendTo(viewer);
        sidecar.commits.clear();
        sidecar.sendTo(viewer);

        assertThat(viewer.fleet.groupIds()).isEmpty();
    }

    @Test
    void last_words_give_way_to_running_proxies() throws IOException {
        for (int i = 0; i < 500; i++) {
            new Proxy(Mode.SIDECAR, Duration.ZERO).commit("shop", i).sendTo(viewer);
            pass(Duration.ofSeconds(5));
        }

        assertThat(viewer.shared.all("shop")).hasSizeLessThan(500);
        assertThat(viewer.shared.current("shop")).hasSize(6).last().matches(commit -> commit.offset() == 499);
        assertThat(viewer.fleet.whyGroupsAreMissing()).isEmpty();
    }

    @Test
    void a_list_is_not_complete_if_a_summary_does_not_fit() throws IOException {
        for (int i = 0; i < 500; i++) {
            sidecar.commit("group-" + i, i);
        }
        sidecar.sendTo(viewer);

        assertThat(viewer.fleet.whyGroupsAreMissing()).get().asString().contains("did not fit");
    }

    @Test
    void unknown_sections_are_skipped() throws IOException {
        record Later(String text) {}
        sidecar.fleet.share("a later one", Later.class, new SharedSection.Source<>(any -> Optional.of(new Later("x"))));
        sidecar.commit("shop", 1).sendTo(viewer);

        assertThat(viewer.shared.all("shop")).hasSize(1);
    }

    @Test
    void a_group_only_counts_as_local_if_a_feature_lists_it() {
        sidecar.fleet.share(
                "notes", Commit.class, new SharedSection.Source<>(any -> Optional.of(new Commit(1, START))));
        sidecar.commit("shop", 1);

        assertThat(sidecar.fleet.hasClientsHere("shop")).isTrue();
        assertThat(sidecar.fleet.hasClientsHere("other")).isFalse();
    }

    @Test
    void features_keep_sharing_after_a_reload() throws IOException {
        sidecar.fleet.reset(INTERVAL);
        viewer.fleet.reset(INTERVAL);
        sidecar.commit("shop", 1).sendTo(viewer);

        assertThat(viewer.shared.all("shop")).hasSize(1);
    }

    @Test
    void a_sidecar_forgets_the_groups_that_it_no_longer_reads() throws IOException {
        sidecar.commit("shop", 1);
        new Proxy(Mode.SIDECAR, Duration.ZERO)
                .commit("shop", 2)
                .commit("other", 3)
                .sendTo(sidecar);

        assertThat(sidecar.exchange.subscription()).isEqualTo(GroupSubscription.in(Set.of("shop")));
        sidecar.exchange.receiving(sidecar.exchange.subscription());

        assertThat(sidecar.fleet.groupIds()).containsExactly("shop");
    }

    @Test
    void a_sidecar_follows_only_its_own_groups_even_while_someone_looks_at_all() {
        sidecar.fleet.readWith(new SummaryCoverage(Mode.SIDECAR, INTERVAL, nanos::get));
        viewer.fleet.readWith(new SummaryCoverage(Mode.VIEWER, INTERVAL, nanos::get));
        sidecar.commit("shop", 1).fleet.demandAll();

        assertThat(sidecar.fleet.follows("shop")).isTrue();
        assertThat(sidecar.fleet.follows("other")).isFalse();
        assertThat(viewer.fleet.follows("other")).isTrue();
    }

    @Test
    void proxies_only_seem_to_be_gone_while_no_summaries_arrive() throws IOException {
        SummaryCoverage coverage = new SummaryCoverage(Mode.VIEWER, INTERVAL, nanos::get);
        viewer.fleet.readWith(coverage);
        sidecar.commit("shop", 1).sendTo(viewer);
        for (int i = 0; i < 10; i++) {
            pass(Duration.ofSeconds(5));
            coverage.receiving(GroupSubscription.ALL);
        }
        assertThat(viewer.fleet.observed("shop").whyIncomplete()).isEmpty();
        assertThat(viewer.shared.current("shop")).isEmpty();

        pass(Duration.ofSeconds(20));
        assertThat(viewer.fleet.observed("shop").whyIncomplete()).isPresent();
    }

    private void read(SummaryCoverage coverage, int seconds) {
        for (int second = 0; second < seconds; second++) {
            coverage.receiving(GroupSubscription.ALL);
            pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void time_stands_still_while_nobody_can_write_and_for_a_round_after_it() throws IOException {
        SummaryCoverage coverage = new SummaryCoverage(Mode.VIEWER, INTERVAL, nanos::get);
        viewer.fleet.readWith(coverage);
        read(coverage, 20);
        sidecar.commit("shop", 1).sendTo(viewer);
        read(coverage, 18);

        coverage.cutOff("Broker 2 is down.");
        pass(Duration.ofMinutes(10));
        assertThat(viewer.fleet.observed("shop"))
                .isEqualTo(new ObservedPeriod(Instant.EPOCH, START.plusSeconds(20), Optional.of("Broker 2 is down.")));
        assertThat(viewer.fleet.whyGroupsAreMissing()).contains("Broker 2 is down.");

        read(coverage, 10);
        assertThat(viewer.fleet.observed("shop").isComplete()).isFalse();
        assertThat(viewer.shared.current("shop")).hasSize(1);

        read(coverage, 3);
        assertThat(viewer.fleet.observed("shop")).isEqualTo(ObservedPeriod.until(viewer.clock.instant()));
        assertThat(viewer.shared.current("shop")).isEmpty();
    }

    @Test
    void a_sidecar_that_has_just_started_judges_its_own_group() throws IOException {
        SummaryCoverage coverage = new SummaryCoverage(Mode.SIDECAR, INTERVAL, nanos::get);
        sidecar.commit("shop", 1).fleet.readWith(coverage);
        read(coverage, 1);
        new Proxy(Mode.SIDECAR, Duration.ZERO).commit("shop", 2).sendTo(sidecar);

        assertThat(sidecar.fleet.observed("shop").isComplete()).isTrue();
    }
}
