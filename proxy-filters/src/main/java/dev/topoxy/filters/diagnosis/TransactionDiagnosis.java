package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.HumanReadable;
import dev.topoxy.filters.application.PartitionOffsets;
import dev.topoxy.filters.traffic.GroupErrors;
import dev.topoxy.filters.traffic.Transactions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds transactions that time out. */
final class TransactionDiagnosis {

    /** After a pause or a broker restart, transactions time out once, and the next ones commit within this time. */
    private static final Duration NEXT_COMMIT = Duration.ofSeconds(20);

    /** Timeouts that are further apart are unrelated. The default of {@code max.poll.interval.ms}. */
    private static final Duration TIMEOUT_SERIES = Duration.ofMinutes(5);

    private final Application application;
    private final GroupErrors errors;

    private TransactionDiagnosis(Application application) {
        this.application = application;
        this.errors = application.errors();
    }

    static List<Problem> of(Application application) {
        return new TransactionDiagnosis(application)
                .transactionTimeout().stream().toList();
    }

    private Optional<Problem> transactionTimeout() {
        List<Transactions.Abort> series = new ArrayList<>();
        for (Transactions.Abort abort : errors.transactions().aborts()) {
            if (abort.timedOut()
                    && !application.waitedForSilentMember(application.nameOf(abort.instance()), abort.time())) {
                if (!series.isEmpty()
                        && abort.time()
                                .isAfter(series.get(series.size() - 1).time().plus(TIMEOUT_SERIES))) {
                    series.clear();
                }
                series.add(abort);
            }
        }
        if (series.isEmpty() || !isStillTimingOut(series)) {
            return Optional.empty();
        }
        Transactions.Abort last = series.get(series.size() - 1);
        return Optional.of(Problem.of(
                Problem.Kind.TRANSACTION_TIMEOUT,
                "",
                HumanReadable.plural(series.size(), "transaction") + " timed out",
                "A transaction of " + application.nameOf(last.instance()) + " took longer than "
                        + HumanReadable.duration(Duration.ofMillis(last.timeoutMillis()))
                        + ", so the broker aborted it, and its records are processed again."
                        + " Raise `transaction.timeout.ms`, or make the slowest records faster.",
                series.get(0).time()));
    }

    private boolean isStillTimingOut(List<Transactions.Abort> series) {
        Transactions.Abort last = series.get(series.size() - 1);
        if (last.committedSince()) {
            return false;
        }
        boolean othersCommit = Stream.of(
                        errors.transactions().lastCommit(),
                        application.offsets().lastCommit())
                .flatMap(Optional::stream)
                .anyMatch(last.time()::isBefore);
        List<Transactions.Abort> unresolved = series.stream()
                .filter(abort -> abort.equals(last) || !(abort.committedSince() || hasMovedOnSince(abort.time())))
                .toList();
        Duration length = Duration.between(unresolved.get(0).time(), last.time());
        if (!othersCommit) {
            return hasPassed(NEXT_COMMIT, unresolved.get(0).time());
        }
        // Other threads commit, and may have taken over the task. Only another timeout in time shows that it goes on.
        return length.toMillis() >= last.timeoutMillis()
                && !hasPassed(
                        length.dividedBy(Math.max(1, unresolved.size() - 1)).plusSeconds(10), last.time());
    }

    /** Returns whether no partition has stood still since a time. A producer that was closed then never commits again. */
    private boolean hasMovedOnSince(Instant time) {
        List<PartitionOffsets> partitions = application.offsets().partitions();
        return !partitions.isEmpty()
                && partitions.stream()
                        .allMatch(each -> each.lag().orElse(1) == 0
                                || each.commit()
                                        .filter(commit -> commit.since().isAfter(time))
                                        .isPresent());
    }

    private boolean hasPassed(Duration duration, Instant since) {
        return !application.time().isBefore(since.plus(duration));
    }
}
