package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Adds a topic's size limit to the problem of a record that exceeds it. The broker's error does not name the limit. This
 * class remembers which limit rejected the record, also across a restart, so that it does not ask for a limit to be
 * raised that has been raised since.
 */
final class SizeLimits {

    /** Kafka's default for {@code max.message.bytes}. It fits the largest record that a producer sends by default. */
    private static final int DEFAULT_BYTES = 1_048_588;

    /** More than the problems of this kind that an application can have. */
    private static final int MAX_TOPICS = 10;

    /**
     * The limit of a topic that has rejected a record. The monitor saves this record by its component names.
     *
     * @param exceeded the first limit that the brokers returned after the rejection
     * @param latest the last limit that they returned
     */
    private record Limit(String topic, Instant rejectedAt, int exceeded, int latest) {

        /** Another proxy may have saved the limit, and the clocks of proxies are only corrected to whole seconds. */
        boolean explains(Failure rejection) {
            return topic.equals(rejection.topic()) && !rejection.last().isAfter(rejectedAt.plusSeconds(1));
        }
    }

    /** The limits of one application, the latest first. */
    private record Limits(List<Limit> limits) {
        static final Limits NONE = new Limits(List.of());

        Limits {
            limits = limits.stream().limit(MAX_TOPICS).toList();
        }

        Limits with(Limit limit) {
            return new Limits(
                    Stream.concat(Stream.of(limit), limits.stream().filter(other -> !other.topic.equals(limit.topic)))
                            .toList());
        }
    }

    private final BrokerAnswers facts;
    private final BoundedMap<String, Limits> byApplication;
    private volatile Consumer<String> saveSoon = application -> {};

    SizeLimits(BrokerAnswers facts, HeapShare share, ModelClock clock) {
        this.facts = facts;
        byApplication = new BoundedMap<>(share, RetentionPeriods.RECENT, clock::nanoTime);
    }

    void keepIn(Checkpoints checkpoints) {
        checkpoints.register(
                "sizeLimits",
                Limits.class,
                byApplication::find,
                (application, saved, savedAt) -> byApplication.tryPutQuietly(application, saved));
        saveSoon = checkpoints::saveSoon;
    }

    /** Returns the topics whose limit an application has lately exceeded. */
    static Stream<String> exceededBy(Application application) {
        return rejections(application).map(Failure::topic);
    }

    private static Stream<Failure> rejections(Application application) {
        return application.errors().failures().stream()
                .filter(failure -> failure.error().equals("MESSAGE_TOO_LARGE")
                        && !failure.topic().isEmpty());
    }

    Problem addTo(Problem problem, Application application) {
        return rejections(application)
                .filter(failure -> problem.kind() == Problem.Kind.RECORD_TOO_LARGE
                        && problem.topic().equals(Optional.of(failure.topic())))
                .max(Comparator.comparing(Failure::last))
                .map(failure -> addTo(problem, application.name(), failure))
                .orElse(problem);
    }

    private Problem addTo(Problem problem, String application, Failure rejection) {
        String topic = rejection.topic();
        Optional<Integer> current = facts.settings(topic).value().flatMap(LogSettings::maxBatchBytes);
        return update(application, rejection, current)
                .map(limit -> limit.latest > limit.exceeded
                        ? withRaisedLimit(problem, limit.exceeded, limit.latest)
                        : withLimit(problem, topic, Optional.of(limit.latest)))
                .orElseGet(() -> withLimit(problem, topic, current));
    }

    /** Records the current limit, and returns what is known about the limit that has caused a rejection. */
    private Optional<Limit> update(String application, Failure rejection, Optional<Integer> current) {
        Limits known = Optional.ofNullable(byApplication.use(application)).orElse(Limits.NONE);
        Optional<Limit> last =
                known.limits.stream().filter(limit -> limit.explains(rejection)).findFirst();
        Optional<Limit> next = last.map(
                        limit -> new Limit(limit.topic, limit.rejectedAt, limit.exceeded, current.orElse(limit.latest)))
                .or(() -> facts.settings(rejection.topic(), rejection.last().plusMillis(1))
                        .flatMap(LogSettings::maxBatchBytes)
                        .map(bytes -> new Limit(rejection.topic(), rejection.last(), bytes, bytes)));
        if (next.isPresent() && !next.equals(last)) {
            byApplication.tryPutQuietly(application, known.with(next.get()));
            // An application that keeps failing renews its limit all the time. Only save another value at once.
            if (known.limits.stream().noneMatch(limit -> limit.latest == next.get().latest)) {
                saveSoon.accept(application);
            }
        }
        return next;
    }

    private static Problem withRaisedLimit(Problem problem, int before, int now) {
        return problem.withoutAdvice()
                .adding(
                        FindingText.of(String.format(
                                        Locale.ROOT, "The limit has been raised from %,d to %,d bytes.", before, now))
                                .nextStep(
                                        "Start the application if it has stopped. This problem ends once it runs without the error."));
    }

    private static Problem withLimit(Problem problem, String topic, Optional<Integer> limit) {
        boolean isLow = limit.orElse(DEFAULT_BYTES) < DEFAULT_BYTES;
        String comparison = isLow ? ", less than Kafka's default of about 1 MB" : "";
        return limit.map(bytes -> String.format(Locale.ROOT, "The limit is now %,d bytes%s.", bytes, comparison))
                .map(sentence -> problem.adding(FindingText.of(sentence)))
                .orElse(problem)
                .withCommand(isLow ? ShellCommand.ACCEPT_USUAL_RECORDS : ShellCommand.DESCRIBE_TOPIC, topic);
    }
}
