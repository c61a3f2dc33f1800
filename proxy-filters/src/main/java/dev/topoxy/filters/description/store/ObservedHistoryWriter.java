package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Replaces the {@link ObservedHistory} of a group in a description store. That history has the topology versions for
 * which no member has sent ("pushed") a description. The write is a compare-and-set, and leaves the pushed versions
 * unchanged.
 */
record ObservedHistoryWriter(HistoryStore store, HistoryLimits limits, InstantSource clock) {

    /** Completes with false if the group's observed history has changed since {@code expected} was read. */
    CompletableFuture<Boolean> replace(String groupId, ObservedHistory expected, ObservedHistory changed) {
        Optional<String> tooLarge = changed.published().stream()
                .filter(version -> !expected.published().contains(version))
                .flatMap(version -> version.packed().sizeProblem().stream())
                .findFirst();
        if (tooLarge.isPresent()) {
            return CompletableFuture.failedFuture(new TopologyDescriptionTooLargeException(tooLarge.get()));
        }
        return store.inTurn(
                groupId,
                changed,
                () -> store.read(groupId, HistoryStore.ALL_VERSIONS).thenCompose(before -> {
                    ObservedHistory stored = before.map(GroupDocument::observed).orElse(ObservedHistory.NONE);
                    return stored.changedAt().equals(expected.changedAt())
                            ? write(groupId, before, changed).thenApply(written -> true)
                            : CompletableFuture.completedFuture(false);
                }));
    }

    private CompletableFuture<Void> write(String groupId, Optional<GroupDocument> before, ObservedHistory changed) {
        if (before.filter(document -> document.with(changed).isEmpty()).isPresent()) {
            return store.deleteBecause(groupId, "the last one was withdrawn");
        }
        boolean shrinks = before.filter(
                        document -> changed.jsonBytes() < document.observed().jsonBytes())
                .isPresent();
        HeapShare share = store.share();
        // Reserve half of the heap budget for pushed descriptions. A push must not fail because applications that never
        // push have filled the budget.
        if (!shrinks && share.used() >= share.capacity() / 2) {
            return CompletableFuture.failedFuture(StoreFullException.of(share));
        }
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        GroupDocument document =
                before.orElseGet(() -> new GroupDocument(groupId, now, List.of(DescriptionVersion.PLACEHOLDER)));
        HistoryLimits ofOwner = limits.keeping(store.leases().next(groupId).history());
        return store.putAndRegister(
                ofOwner.withObserved(document, changed.changed(now)).seen(now), store::putObserved);
    }
}
