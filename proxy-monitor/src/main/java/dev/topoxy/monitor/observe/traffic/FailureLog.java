package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Holds the latest errors that brokers have returned to one application, and whether each failed operation has
 * succeeded since. {@link #isFailing} runs for every Fetch and Produce, so it takes no lock. All other methods must be
 * called under the lock of the {@link GroupTraffic} that owns this log.
 */
final class FailureLog {
    /** Matches a failure in any partition, and also a failure without a partition. */
    static final int ANY_PARTITION = -2;

    static final int NO_PARTITION = -1;

    /**
     * Drops retriable errors first, and then the oldest errors. A broker restart briefly fails many partitions, and
     * those errors must not displace the error that made an application crash.
     */
    private static final Comparator<Failure> FIRST_TO_DROP = Comparator.comparing(
                    (Failure failure) -> !ErrorCategories.isRetriable(failure))
            .thenComparing(Failure::last);

    private final int maxFailures;
    private final List<Failure> failures = new ArrayList<>();

    /** Failures that other proxies have seen. The client's successful retry may go through this proxy. */
    private final List<Failure> awaited = new ArrayList<>();

    private final List<Success> successes = new ArrayList<>();

    /** The failures that no success has followed yet, including those in {@code awaited}. */
    private volatile Failure[] open = {};

    FailureLog(int maxFailures) {
        this.maxFailures = maxFailures;
    }

    /** Returns whether a success would end a failure. */
    boolean isFailing(Operation operation, String topic, int partition) {
        for (Failure failure : open) {
            if (matches(failure, operation, topic, partition)) {
                return true;
            }
        }
        return false;
    }

    static boolean matches(Failure failure, Operation operation, String topic, int partition) {
        return failure.operation() == operation
                && failure.topic().equals(topic)
                && (partition == ANY_PARTITION
                        || partition == failure.target().partition().orElse(NO_PARTITION));
    }

    /** Records a failure. Returns whether this log has grown. */
    boolean add(Failure failure) {
        boolean grown = true;
        int index = 0;
        while (index < failures.size() && !failures.get(index).isLike(failure)) {
            index++;
        }
        if (index < failures.size()) {
            grown = failure.message().length() > failures.get(index).message().length();
            failures.set(index, failures.get(index).then(failure));
        } else {
            if (failures.size() == maxFailures) {
                failures.stream().min(FIRST_TO_DROP).ifPresent(failures::remove);
            }
            failures.add(failure);
        }
        publish();
        return grown;
    }

    /** Applies a change to each matching failure that no success has followed yet. */
    void change(Predicate<Failure> filter, UnaryOperator<Failure> change) {
        if (Arrays.stream(open).anyMatch(filter)) {
            failures.replaceAll(each -> !each.succeededSince() && filter.test(each) ? change.apply(each) : each);
            publish();
        }
    }

    /** Records a success for the matching failures, including the failures that other proxies have seen. */
    void succeeded(Predicate<Failure> filter, Instant now) {
        for (Failure failure : awaited) {
            if (filter.test(failure)) {
                successes.removeIf(known -> known.isOf(failure));
                if (successes.size() == maxFailures) {
                    successes.remove(0);
                }
                successes.add(new Success(failure.target(), failure.source().user(), now));
            }
        }
        awaited.removeIf(filter);
        change(filter, Failure::succeeded);
    }

    /**
     * Replaces the failures from other proxies for which this log watches for a success. Returns whether they changed.
     */
    boolean await(List<Failure> elsewhere) {
        List<Failure> unresolved = elsewhere.stream()
                .filter(failure -> !failure.succeededSince()
                        && successes.stream()
                                .noneMatch(each ->
                                        each.isOf(failure) && each.time().isAfter(failure.last())))
                .limit(maxFailures)
                .toList();
        if (unresolved.equals(awaited)) {
            return false;
        }
        awaited.clear();
        awaited.addAll(unresolved);
        publish();
        return true;
    }

    private void publish() {
        open = Stream.concat(failures.stream(), awaited.stream())
                .filter(each -> !each.succeededSince())
                .toArray(Failure[]::new);
    }

    List<Success> successes() {
        return List.copyOf(successes);
    }

    List<Failure> all() {
        return List.copyOf(failures);
    }
}
