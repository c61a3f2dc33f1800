package dev.topoxy.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ManualClock;
import dev.topoxy.filters.testkit.Race;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.plugin.internal.DescriptionSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyDescriptionStoreTest {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);
    private static final StreamsGroupTopologyDescription DESCRIPTION = Descriptions.withProcessor("p");

    private final ManualClock clock = new ManualClock();
    private final List<Runnable> background = new ArrayList<>();

    /** Stores ids in a map. Tests complete each write. */
    private static final class MapStore extends TopologyDescriptionStore {
        private final ConcurrentHashMap<String, Uuid> stored = new ConcurrentHashMap<>();
        private final List<CompletableFuture<Void>> stores = new ArrayList<>();
        private final List<String> removed = new ArrayList<>();
        private final List<String> keptAlive = new ArrayList<>();
        private Set<String> expired = Set.of();
        private boolean unreadable;

        private MapStore(ManualClock clock, Executor background) {
            super(clock, background);
        }

        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context, String group, Uuid id, StreamsGroupTopologyDescription text) {
            var result = new CompletableFuture<Void>();
            stores.add(result);
            return result.thenRun(() -> stored.put(group, id));
        }

        @Override
        protected CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(String group, Uuid id) {
            if (unreadable) {
                throw new IllegalStateException("unreadable");
            }
            return CompletableFuture.completedFuture(id.equals(stored.get(group)) ? DESCRIPTION : null);
        }

        @Override
        protected CompletableFuture<Void> remove(String group) {
            stored.remove(group);
            removed.add(group);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        protected void keepAlive(String group, Duration unseenFor) {
            keptAlive.add(group);
            if (unreadable) {
                throw new IllegalStateException("unreadable");
            }
        }

        @Override
        protected CompletableFuture<Set<String>> findExpired() {
            return unreadable
                    ? CompletableFuture.failedFuture(new IllegalStateException("unreadable"))
                    : CompletableFuture.completedFuture(expired);
        }
    }

    private MapStore store() {
        return new MapStore(clock, Runnable::run);
    }

    private static boolean pushRequested(TopologyDescriptionStore store, Uuid id) {
        return store.requiresTopologyPush(TestClient.ALICE, "g", id);
    }

    private static CompletableFuture<Void> push(TopologyDescriptionStore store, Uuid id) {
        return store.setTopology(TestClient.ALICE, "g", id, DESCRIPTION);
    }

    private static void startPush(TopologyDescriptionStore store, Uuid id) {
        var unused = push(store, id);
    }

    @Test
    void no_push_is_requested_before_the_store_was_checked_in_the_background() {
        var store = new MapStore(clock, background::add);
        assertThat(pushRequested(store, FIRST)).isFalse();
        assertThat(pushRequested(store, FIRST)).isFalse();
        assertThat(background).hasSize(1);
        background.get(0).run();
        assertThat(pushRequested(store, FIRST)).isTrue();
        assertThat(pushRequested(store, FIRST)).isFalse();
    }

    @Test
    void no_push_is_requested_for_a_stored_description() {
        var store = store();
        store.stored.put("g", FIRST);
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(3_600_000);
        assertThat(pushRequested(store, FIRST)).isFalse();
        assertThat(pushRequested(store, SECOND)).isTrue();
    }

    @Test
    void a_rejected_background_task_delays_the_lookup() {
        var store = new MapStore(clock, task -> {
            throw new RejectedExecutionException("full");
        });
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(36_001);
        assertThat(pushRequested(store, FIRST)).isFalse();
    }

    @Test
    void lookups_of_groups_with_long_names_use_limited_memory() {
        var store = new MapStore(clock, background::add);
        for (int i = 0; i < 1_000; i++) {
            store.requiresTopologyPush(TestClient.ALICE, "x".repeat(30_000) + i, FIRST);
        }
        assertThat(background).hasSizeBetween(1, 20);
        background.forEach(Runnable::run);
        background.clear();
        assertThat(pushRequested(store, FIRST)).isFalse();
        assertThat(background).as("next lookup").hasSize(1);
    }

    @Test
    void concurrent_pushes_of_the_same_id_are_stored_once() {
        var store = store();
        var first = push(store, FIRST);
        var second = push(store, FIRST);
        assertThat(store.stores).hasSize(1);
        store.stores.get(0).complete(null);
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void a_caller_cannot_complete_the_future_of_another_one() {
        var store = store();
        var first = push(store, FIRST);
        var second = push(store, FIRST);
        second.complete(null);
        assertThat(first).isNotDone();
    }

    @Test
    void no_push_is_requested_during_another_one_until_its_timeout() {
        var store = store();
        assertThat(pushRequested(store, FIRST)).isTrue();
        clock.advance(20_000);
        startPush(store, FIRST);
        clock.advance(29_999);
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(10_000);
        assertThat(pushRequested(store, FIRST)).isTrue();
        startPush(store, FIRST);
        assertThat(store.stores).as("second write despite a pending one").hasSize(2);
    }

    @Test
    void no_further_push_is_requested_from_a_stable_group() {
        var store = store();
        pushRequested(store, FIRST);
        startPush(store, FIRST);
        store.stores.get(0).complete(null);
        clock.advance(3_600_000);
        assertThat(pushRequested(store, FIRST)).isFalse();
    }

    @Test
    void a_push_is_requested_again_after_a_transient_failure_and_the_backoff() {
        var store = store();
        pushRequested(store, FIRST);
        var response = push(store, FIRST);
        store.stores.get(0).completeExceptionally(new IllegalStateException("disk full"));
        assertThat(response).isCompletedExceptionally();
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(72_001);
        assertThat(pushRequested(store, FIRST)).isTrue();
    }

    /** The request starts the backoff and the failure doubles it, as in a Kafka 4.4 broker. */
    @Test
    void a_failed_push_is_retried_after_twice_the_backoff() {
        var store = store();
        store.configure(Map.of(TopologyDescriptionStore.BACKOFF_JITTER, "0"));
        assertThat(pushRequested(store, FIRST)).isTrue();
        startPush(store, FIRST);
        store.stores.get(0).completeExceptionally(new IllegalStateException("disk full"));
        clock.advance(59_999);
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(1);
        assertThat(pushRequested(store, FIRST)).isTrue();
        store.close();
    }

    @Test
    void no_push_is_requested_for_an_id_with_a_permanent_failure() {
        for (RuntimeException failure :
                List.of(new TopologyDescriptionTooLargeException("large"), new InvalidRequestException("odd"))) {
            var store = store();
            pushRequested(store, FIRST);
            var response = push(store, FIRST);
            store.stores.get(0).completeExceptionally(failure);
            assertThatThrownBy(response::join).hasCause(failure);
            clock.advance(24 * 3_600_000);
            assertThat(pushRequested(store, FIRST)).isFalse();
            assertThat(pushRequested(store, SECOND)).isTrue();
        }
    }

    @Test
    void a_description_above_the_limit_of_the_store_is_rejected_permanently() {
        var store = store();
        store.configure(Map.of(TopologyDescriptionStore.MAX_BYTES, "10"));
        pushRequested(store, FIRST);
        assertThatThrownBy(push(store, FIRST)::join)
                .hasCauseInstanceOf(TopologyDescriptionTooLargeException.class)
                .hasMessageContaining(DescriptionSize.utf8Length(DESCRIPTION) + " bytes")
                .hasMessageContaining("max.bytes = 10");
        assertThat(store.stores).isEmpty();
        clock.advance(24 * 3_600_000);
        assertThat(pushRequested(store, FIRST)).isFalse();
    }

    @Test
    void a_rejected_push_does_not_affect_the_description_of_an_earlier_id() {
        var store = store();
        store.stored.put("g", FIRST);
        pushRequested(store, FIRST);
        pushRequested(store, SECOND);
        startPush(store, SECOND);
        store.stores.get(0).completeExceptionally(new InvalidRequestException("odd"));
        assertThat(store.stored).containsEntry("g", FIRST);
    }

    @Test
    void a_rejected_repeated_push_does_not_remove_the_stored_description() {
        var store = store();
        store.stored.put("g", FIRST);
        pushRequested(store, FIRST);
        startPush(store, FIRST);
        store.stores.get(0).completeExceptionally(new InvalidRequestException("odd"));
        assertThat(store.stored).containsEntry("g", FIRST);
        assertThat(pushRequested(store, FIRST)).isFalse();
    }

    @Test
    void a_write_that_completes_after_the_deletion_of_its_group_is_removed() {
        var store = store();
        pushRequested(store, FIRST);
        startPush(store, FIRST);
        assertThat(store.deleteTopology(TestClient.ALICE, "g")).isCompleted();
        store.stores.get(0).complete(null);
        assertThat(store.stored).isEmpty();
    }

    @Test
    void a_late_write_of_a_deleted_group_causes_another_lookup_for_the_recreated_one() {
        var store = store();
        pushRequested(store, FIRST);
        startPush(store, FIRST);
        store.deleteTopology(TestClient.ALICE, "g").join();
        assertThat(pushRequested(store, FIRST)).isTrue();
        store.stores.get(0).complete(null);
        store.stored.clear();
        assertThat(pushRequested(store, FIRST)).as("request after the lookup").isTrue();
    }

    @Test
    void a_failed_lookup_is_repeated_before_a_push_is_requested() {
        var store = store();
        store.unreadable = true;
        assertThat(pushRequested(store, FIRST)).isFalse();
        clock.advance(36_001);
        assertThat(pushRequested(store, FIRST)).isFalse();
        store.unreadable = false;
        clock.advance(72_001);
        assertThat(pushRequested(store, FIRST)).isTrue();
    }

    @Test
    void a_push_is_requested_immediately_when_a_group_is_recreated() {
        var store = store();
        pushRequested(store, FIRST);
        startPush(store, FIRST);
        store.stores.get(0).complete(null);
        store.deleteTopology(TestClient.ALICE, "g").join();
        assertThat(pushRequested(store, FIRST)).isTrue();
    }

    @Test
    void descriptions_of_inactive_groups_expire() {
        var store = store();
        store.configure(Map.of(TopologyDescriptionStore.EXPIRY_MS, "100000"));
        store.stored.put("g", FIRST);
        store.stored.put("adopted", FIRST);
        store.adopt("adopted", FIRST);
        for (int i = 0; i < 10; i++) {
            pushRequested(store, FIRST);
            clock.advance(50_000);
        }
        store.expireUnseenGroups();
        assertThat(store.stored).containsOnlyKeys("g");
        clock.advance(60_000);
        store.expireUnseenGroups();
        assertThat(store.stored).isEmpty();
        assertThat(store.removed).containsExactly("adopted", "g");
    }

    @Test
    void a_group_only_expires_if_it_is_known_to_be_idle() {
        var store = store();
        for (String group : List.of("elsewhere", "idle")) {
            store.stored.put(group, FIRST);
            store.adopt(group, FIRST, Duration.ofDays(8));
        }
        store.setIdleCheck(groups -> CompletableFuture.completedFuture(Set.of("idle")));
        store.expireUnseenGroups();
        assertThat(store.stored).containsOnlyKeys("elsewhere");

        clock.advance(Duration.ofDays(8).toMillis());
        store.setIdleCheck(groups -> CompletableFuture.failedFuture(new IllegalStateException("no brokers")));
        store.expireUnseenGroups();
        assertThat(store.stored).containsOnlyKeys("elsewhere");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_stopped_group_expires_on_time_whenever_another_has_moved_to_another_proxy(int hoursLater) {
        var store = store();
        store.adopt("stopped", FIRST, Duration.ofHours(hoursLater));
        store.adopt("elsewhere", FIRST);
        // Like the proxy's check, this one takes time, and needs to see a group empty twice in a row.
        var wasEmpty = new AtomicBoolean();
        store.setIdleCheck(groups -> {
            clock.advance(1_000);
            boolean isEmpty = groups.contains("stopped");
            boolean isIdle = !groups.isEmpty() && wasEmpty.getAndSet(isEmpty) && isEmpty;
            return CompletableFuture.completedFuture(isIdle ? Set.of("stopped") : Set.of());
        });

        sweepHourly(store, Duration.ofDays(7));
        assertThat(store.removed).isEmpty();

        sweepHourly(store, Duration.ofHours(4));
        assertThat(store.removed).containsExactly("stopped");
    }

    private void sweepHourly(MapStore store, Duration time) {
        for (long hour = 0; hour < time.toHours(); hour++) {
            long next = clock.getAsLong() + Duration.ofHours(1).toMillis();
            store.expireUnseenGroups();
            clock.advance(next - clock.getAsLong());
        }
    }

    @Test
    void a_group_of_proxies_that_have_ended_expires_unless_it_runs_here_or_elsewhere() {
        var store = store();
        store.expired = Set.of("retired", "elsewhere", "g");
        pushRequested(store, FIRST);
        store.setIdleCheck(groups -> CompletableFuture.completedFuture(Set.of("retired", "g")));

        store.expireUnseenGroups();

        assertThat(store.removed).containsExactly("retired");
    }

    @Test
    void a_job_that_ends_before_the_first_sweep_is_kept_alive() {
        var store = store();
        store.stored.put("g", FIRST);

        assertThat(pushRequested(store, FIRST)).isFalse();

        assertThat(store.keptAlive).containsExactly("g");
    }

    @Test
    void a_sweep_goes_on_after_failures_of_the_subclass() {
        var store = store();
        store.adopt("one", FIRST);
        store.adopt("two", FIRST);
        store.unreadable = true;

        store.expireUnseenGroups();

        assertThat(store.keptAlive).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void a_description_that_others_have_removed_is_requested_after_the_next_sweep() {
        var store = store();
        store.adopt("g", FIRST);
        assertThat(pushRequested(store, FIRST)).isFalse();
        store.expireUnseenGroups();
        assertThat(pushRequested(store, FIRST)).isTrue();
    }

    @Test
    void a_different_description_with_the_same_id_is_stored_too() {
        var store = store();
        startPush(store, FIRST);
        var unused = store.setTopology(TestClient.ALICE, "g", FIRST, Descriptions.withProcessor("changed"));
        assertThat(store.stores).hasSize(2);
    }

    @Test
    void expired_groups_use_no_memory() {
        var store = store();
        for (int i = 0; i < 100_000; i++) {
            store.requiresTopologyPush(TestClient.ALICE, "group-" + i, FIRST);
        }
        assertThat(store.groups()).isEqualTo(100_000);
        clock.advance(7L * 24 * 3_600_000 + 1);
        store.expireUnseenGroups();
        assertThat(store.groups()).isZero();
    }

    @Test
    void a_push_is_requested_from_exactly_one_of_fifty_members() throws Exception {
        var store = store();
        assertThat(Race.winners(50, () -> pushRequested(store, FIRST))).isEqualTo(1);
    }

    @Test
    void errors_for_invalid_settings_name_the_setting() {
        var store = store();
        assertThatThrownBy(() -> store.configure(Map.of(TopologyDescriptionStore.BACKOFF_MAX_MS, "1")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("push.backoff.max.ms")
                .hasMessageContaining("push.backoff.ms = 30000");
        assertThatThrownBy(() -> store.configure(Map.of(TopologyDescriptionStore.EXPIRY_MS, "soon")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("expiry.ms");
    }
}
