package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ManualClock;
import dev.topoxy.filters.testkit.PushedBy;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;

class HistoryStoreTest {

    private static final Uuid BASE = new Uuid(1, 1);
    private static final Uuid OTHER = new Uuid(2, 2);
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final ManualClock clock = new ManualClock();
    private final MapStore store = new MapStore(clock);

    /** Stores documents in a map. Tests can change the map to simulate other proxies. */
    private static final class MapStore extends HistoryStore {
        private final Map<String, GroupDocument> documents = new HashMap<>();
        private final List<CompletableFuture<Void>> puts = new ArrayList<>();
        private boolean hold;
        private boolean hasOmitted;
        private CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);
        private CompletableFuture<Void> deletion = CompletableFuture.completedFuture(null);
        private Optional<Instant> time = Optional.empty();
        private Optional<Lease> leaseOfOthers = Optional.empty();

        private MapStore(ManualClock clock) {
            super(HeapShare.ofBytes(1 << 20), () -> Instant.ofEpochMilli(clock.getAsLong()));
        }

        @Override
        protected CompletableFuture<Void> ready() {
            return ready;
        }

        @Override
        protected CompletableFuture<Instant> storeTime() {
            return time.map(CompletableFuture::completedFuture).orElseGet(super::storeTime);
        }

        @Override
        protected Optional<Lease> lease(String groupId) {
            return leaseOfOthers.or(() -> super.lease(groupId));
        }

        @Override
        protected boolean mayContain(String groupId) {
            return hasOmitted;
        }

        @Override
        protected CompletableFuture<Void> put(GroupDocument document) {
            var held = new CompletableFuture<Void>();
            puts.add(held);
            if (!hold) {
                held.complete(null);
            }
            return held.thenRun(() -> documents.put(document.groupId(), document));
        }

        @Override
        protected CompletableFuture<Void> delete(String groupId) {
            return deletion.thenRun(() -> documents.remove(groupId));
        }

        @Override
        protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
            return CompletableFuture.completedFuture(Optional.ofNullable(documents.get(groupId)));
        }
    }

    private CompletableFuture<Void> push(Uuid id, Uuid base, String processor) {
        return store.add(new PushedBy("m1", 0, base), "g", id, Descriptions.withProcessor(processor));
    }

    private boolean pushRequested(Uuid id) {
        store.seen("g");
        return store.lacks("g", id);
    }

    private GroupDocument document() {
        return store.document("g").orElseThrow();
    }

    private GroupDocument of(String group, Uuid id, String processor, Instant when) {
        return GroupDocument.of(
                group,
                DescriptionVersion.pushed(
                        new PushedBy("elsewhere", 0, id), id, Descriptions.withProcessor(processor), when));
    }

    @Test
    void all_distinct_descriptions_are_stored_with_the_member_that_pushed_them() {
        push(BASE, BASE, "a").join();
        clock.advance(HOUR);
        push(OTHER, OTHER, "b").join();
        push(OTHER, OTHER, "b").join();

        assertThat(store.groups()).containsExactly("g");
        assertThat(document().versions()).extracting(DescriptionVersion::id).containsExactly(OTHER, BASE);
        DescriptionVersion newest = document().current();
        assertThat(newest.memberId()).isEqualTo("m1");
        assertThat(newest.clientId()).isEqualTo("app-1");
        assertThat(newest.principal()).isEqualTo("User:alice");
        assertThat(newest.storedAt()).isEqualTo(Instant.ofEpochMilli(clock.getAsLong()));
        assertThat(store.load("g", BASE)).isCompletedWithValue(null);
    }

    @Test
    void a_document_that_a_later_record_replaces_is_not_shown_while_the_store_is_read() {
        store.ready = new CompletableFuture<>();
        store.register(of("g", OTHER, "rolled back", Instant.EPOCH).summary());
        assertThat(store.summary("g")).isEmpty();

        store.register(of("g", BASE, "running", Instant.EPOCH.plusSeconds(1)).summary());
        store.ready.complete(null);
        assertThat(store.summary("g")).map(GroupSummary::id).contains(BASE);
    }

    @Test
    void the_number_of_stored_versions_is_limited() {
        store.configure(Map.of(HistoryStore.HISTORY, "2"));
        for (int i = 1; i <= 5; i++) {
            push(new Uuid(i, i), new Uuid(i, i), "p" + i).join();
        }
        assertThat(document().versions()).hasSize(2);
        store.close();
        assertThatThrownBy(() -> store.configure(Map.of(HistoryStore.HISTORY, "0")))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void the_newest_description_of_a_topology_is_found_by_the_id_of_the_topology() {
        push(BASE, BASE, "a").join();
        push(new Uuid(9, 9), BASE, "b").join();

        assertThat(store.load("g", BASE).join()).isEqualTo(Descriptions.withProcessor("b"));
        assertThat(store.load("g", OTHER).join()).isNull();
    }

    @Test
    void members_that_push_the_same_description_cause_one_write() {
        store.hold = true;
        CompletableFuture<Void> first = push(BASE, BASE, "a");
        CompletableFuture<Void> second = push(BASE, BASE, "a");
        assertThat(second).isNotDone();
        assertThat(store.lacks("g", BASE)).isTrue();

        store.puts.get(0).complete(null);

        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
        assertThat(store.puts).hasSize(1);
    }

    @Test
    void nothing_expires_before_the_store_has_been_read() {
        push(BASE, BASE, "a").join();
        store.ready = new CompletableFuture<>();
        clock.advance(30 * 24 * HOUR);

        store.leases().sweep();
        store.updateLastSeen("g", Instant.ofEpochMilli(clock.getAsLong()));
        store.ready.complete(null);

        assertThat(store.documents).containsKey("g");
    }

    /** The new group may have the same topology id. */
    @Test
    void a_push_is_requested_from_a_group_that_returns_while_its_descriptions_are_deleted() {
        push(BASE, BASE, "a").join();
        store.deletion = new CompletableFuture<>();
        CompletableFuture<Void> deleted = store.remove("g");
        store.seen("g");
        store.deletion.complete(null);

        assertThat(deleted).isCompleted();
        assertThat(pushRequested(BASE)).isTrue();
    }

    /** Every join of a new group causes a deletion until the store has been read. */
    @Test
    void deletions_cannot_exhaust_the_memory_while_the_store_is_being_read() {
        store.ready = new CompletableFuture<>();
        List<CompletableFuture<Void>> deletions = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            deletions.add(store.remove("x".repeat(10_000) + i));
        }
        assertThat(deletions)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSizeBetween(900, 999);

        store.ready.complete(null);
        assertThat(deletions).allMatch(CompletableFuture::isDone);
        assertThat(store.remove("g")).isCompleted();
    }

    @Test
    void concurrent_pushes_of_a_group_are_all_stored() {
        store.hold = true;
        CompletableFuture<Void> first = push(BASE, BASE, "a");
        CompletableFuture<Void> second = push(OTHER, OTHER, "b");
        assertThat(store.puts).hasSize(1);
        store.puts.get(0).complete(null);
        assertThat(first).isCompleted();
        store.puts.get(1).complete(null);
        assertThat(second).isCompleted();
        assertThat(document().versions()).hasSize(2);
    }

    @Test
    void a_failed_write_does_not_affect_stored_versions() {
        push(BASE, BASE, "a").join();
        store.hold = true;
        CompletableFuture<Void> failing = push(OTHER, OTHER, "b");
        store.puts.get(1).completeExceptionally(new IllegalStateException("disk full"));
        assertThat(failing).isCompletedExceptionally();
        assertThat(store.load("g", BASE).join()).isEqualTo(Descriptions.withProcessor("a"));
    }

    @Test
    void a_description_above_the_limit_is_rejected_and_the_history_is_kept() {
        store.configure(Map.of(StoreSettings.MAX_BYTES, "200"));
        push(BASE, BASE, "a").join();
        push(BASE, BASE, "b").join();
        assertThat(pushRequested(OTHER)).isTrue();

        assertThat(push(OTHER, OTHER, "x".repeat(200))).isCompletedExceptionally();

        assertThat(document().versions()).hasSize(2);
        assertThat(store.load("g", BASE).join()).isEqualTo(Descriptions.withProcessor("b"));
        store.close();
    }

    @Test
    void a_description_stored_by_another_proxy_is_returned_without_a_push() {
        GroupDocument elsewhere = of("g", BASE, "a", Instant.ofEpochMilli(clock.getAsLong()));
        store.documents.put("g", elsewhere);
        store.register(elsewhere.summary());
        assertThat(pushRequested(BASE)).isFalse();
        assertThat(store.load("g", BASE).join()).isEqualTo(Descriptions.withProcessor("a"));

        store.documents.remove("g");
        store.unregister("g");
        assertThat(pushRequested(BASE)).isTrue();
    }

    @Test
    void a_push_is_requested_if_the_stored_document_is_unreadable() {
        push(BASE, BASE, "a").join();
        assertThat(pushRequested(BASE)).isFalse();
        store.documents.remove("g");
        assertThat(store.load("g", BASE)).isCompletedWithValue(null);
        assertThat(pushRequested(BASE)).isTrue();
        push(BASE, BASE, "b").join();
        assertThat(document().versions()).hasSize(1);
    }

    @Test
    void a_push_replaces_an_unreadable_document() {
        push(BASE, BASE, "a").join();
        store.documents.remove("g");
        push(OTHER, OTHER, "b").join();
        assertThat(document().current().id()).isEqualTo(OTHER);
    }

    @Test
    void the_history_of_an_inactive_group_expires() {
        push(BASE, BASE, "a").join();
        clock.advance(6 * 24 * HOUR);
        assertThat(pushRequested(BASE)).isFalse();
        clock.advance(2 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).containsKey("g");
        clock.advance(8 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).isEmpty();
        assertThat(store.groups()).isEmpty();
    }

    @Test
    void only_a_description_that_allow_safe_compares_with_outlasts_the_usual_expiry() {
        allowSafe("g*");
        push(BASE, BASE, "a").join();
        for (String group : List.of("gone", "unreviewed")) {
            store.add(new PushedBy("m1", 0, BASE), group, BASE, Descriptions.withProcessor("a"))
                    .join();
        }
        store.retire("gone").join();

        clock.advance(89 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).containsOnlyKeys("g");
        assertThat(store.leases().next("g").retention()).map(Retention::expiry).contains(Duration.ofDays(90));

        clock.advance(14 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).isEmpty();
    }

    /** Puts the store behind a coordinator that reviews these groups. */
    private void allowSafe(String groups) {
        var changes = new TopologyChangeSettings(
                TopologyChanges.ALLOW,
                Map.of(groups, TopologyChanges.ALLOW_SAFE),
                TopologyChangeSettings.DEFAULT_TIMEOUT,
                Optional.empty());
        var unused = new TestFilters(
                TestServices.of(TestAdapters.of(store), System::nanoTime),
                TopologyDescriptionSettings.memory(),
                changes,
                PushListener.NONE,
                HeapShare.unlimited(),
                System::nanoTime,
                InstantSource.system());
    }

    @Test
    void only_a_proxy_that_has_seen_a_heartbeat_shortens_the_observed_versions_to_its_own_history() {
        store.configure(Map.of(HistoryStore.HISTORY, "1"));
        Instant now = Instant.ofEpochMilli(clock.getAsLong());
        GroupDocument elsewhere = of("g", BASE, "a", now);
        store.documents.put("g", elsewhere);
        store.register(elsewhere.summary());
        store.leaseOfOthers = Optional.of(new Lease(now, Optional.of(new Retention(Duration.ofDays(7), 10))));
        var two = new ObservedHistory(
                now,
                Stream.of("b", "a")
                        .map(name -> DescriptionVersion.published(Descriptions.withProcessor(name), "ci", "", now))
                        .toList(),
                List.of());

        assertThat(store.replaceObserved("g", ObservedHistory.NONE, two)).isTrue();
        assertThat(document().observed().versions()).hasSize(2);

        store.seen("g");
        assertThat(store.replaceObserved("g", document().observed(), two)).isTrue();
        assertThat(document().observed().versions()).hasSize(1);
        store.close();
    }

    @Test
    void a_proxy_whose_clock_is_ahead_of_the_store_deletes_nothing() {
        push(BASE, BASE, "a").join();
        store.time = Optional.of(Instant.ofEpochMilli(clock.getAsLong()));
        clock.advance(30 * 24 * HOUR);

        store.leases().sweep();

        assertThat(store.documents).containsKey("g");
    }

    @Test
    void heartbeats_of_older_clients_prevent_the_history_from_expiring() {
        push(BASE, BASE, "a").join();
        for (int day = 0; day < 30; day++) {
            clock.advance(24 * HOUR);
            store.seen("g");
            store.leases().sweep();
        }
        assertThat(store.documents).containsKey("g");
    }

    @Test
    void the_document_of_an_active_group_is_updated_once_a_day() {
        push(BASE, BASE, "a").join();
        int puts = store.puts.size();
        for (int hour = 0; hour < 72; hour++) {
            clock.advance(HOUR);
            pushRequested(BASE);
            store.leases().sweep();
        }
        assertThat(store.puts.size() - puts).isEqualTo(3);
        assertThat(Objects.requireNonNull(store.documents.get("g")).lastSeen())
                .isAfter(Instant.ofEpochMilli(clock.getAsLong() - 22 * HOUR));
    }

    @Test
    void expiry_depends_on_the_last_heartbeat_at_any_proxy() {
        GroupDocument old = of("old", BASE, "a", Instant.ofEpochMilli(clock.getAsLong() - 8 * 24 * HOUR));
        GroupDocument young = of("young", BASE, "a", Instant.ofEpochMilli(clock.getAsLong() - 6 * 24 * HOUR));
        for (GroupDocument document : List.of(old, young)) {
            store.documents.put(document.groupId(), document);
            store.register(document.summary());
        }
        store.leases().sweep();
        assertThat(store.documents).containsOnlyKeys("young");

        clock.advance(2 * 24 * HOUR);
        GroupDocument seen = young.seen(Instant.ofEpochMilli(clock.getAsLong()));
        store.documents.put("young", seen);
        store.register(seen.summary());
        clock.advance(6 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).containsOnlyKeys("young");
    }

    @Test
    void a_group_that_the_brokers_list_with_members_stays_until_it_has_been_without_them_for_the_expiry_time() {
        push(BASE, BASE, "a").join();
        store.keepWhileRunning(group -> GroupPresence.RUNNING);
        int puts = store.puts.size();
        sweepHourly(30 * 24);
        assertThat(store.puts.size() - puts).as("renewals").isBetween(30, 35);

        store.keepWhileRunning(group -> GroupPresence.NOT_SEEN);
        sweepHourly(7 * 24 - 1);
        assertThat(store.documents).containsKey("g");
        sweepHourly(24);
        assertThat(store.documents).isEmpty();
    }

    @Test
    void a_group_is_neither_deleted_nor_renewed_while_the_brokers_do_not_say_whether_it_runs() {
        push(BASE, BASE, "a").join();
        store.keepWhileRunning(group -> GroupPresence.UNKNOWN);
        sweepHourly(30 * 24);
        assertThat(store.documents).containsKey("g");

        store.keepWhileRunning(group -> GroupPresence.NOT_SEEN);
        sweepHourly(1);
        assertThat(store.documents).isEmpty();
    }

    @Test
    void a_proxy_that_only_discovers_a_group_renews_it_with_the_settings_of_its_owner() {
        Instant start = Instant.ofEpochMilli(clock.getAsLong());
        GroupDocument document = of("g", BASE, "a", start);
        store.documents.put("g", document);
        store.register(document.summary());
        var ofOwner = new Retention(Duration.ofHours(8), 50);
        store.leaseOfOthers = Optional.of(new Lease(start, Optional.of(ofOwner)));
        store.keepWhileRunning(group -> GroupPresence.RUNNING);

        sweepHourly(1);

        assertThat(store.puts).hasSize(1);
        assertThat(store.leases().next("g").retention()).contains(ofOwner);
    }

    private void sweepHourly(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            clock.advance(HOUR);
            store.leases().sweep();
        }
    }

    /** The members of the group may use another proxy. */
    @Test
    void a_group_for_which_there_is_no_memory_does_not_expire() {
        store.hasOmitted = true;
        store.documents.put("g", of("g", BASE, "a", Instant.ofEpochMilli(clock.getAsLong())));
        assertThat(pushRequested(BASE)).isFalse();
        clock.advance(8 * 24 * HOUR);
        store.leases().sweep();
        assertThat(store.documents).containsKey("g");
    }
}
