package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.traffic.Failure;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds a topic's size limit to the problem of a record that exceeds it. The broker's error does not name the limit. */
final class SizeLimits {

    /** Kafka's default for {@code max.message.bytes}. It fits the largest record that a producer sends by default. */
    private static final int DEFAULT_BYTES = 1_048_588;

    private SizeLimits() {}

    /** Returns the topics whose limit an application has lately exceeded. */
    static Stream<String> exceededBy(Application application) {
        return rejections(application).map(Failure::topic);
    }

    private static Stream<Failure> rejections(Application application) {
        return application.errors().failures().stream()
                .filter(failure -> failure.error().equals("MESSAGE_TOO_LARGE")
                        && !failure.topic().isEmpty());
    }

    static Problem addTo(Problem problem, Application application, BrokerAnswers facts) {
        return rejections(application)
                .filter(failure -> problem.kind() == Problem.Kind.RECORD_TOO_LARGE
                        && problem.topic().equals(Optional.of(failure.topic())))
                .max(Comparator.comparing(Failure::last))
                .map(failure -> addTo(problem, failure, facts))
                .orElse(problem);
    }

    private static Problem addTo(Problem problem, Failure rejection, BrokerAnswers facts) {
        String topic = rejection.topic();
        Optional<Integer> limit = facts.settings(topic).value().flatMap(LogSettings::maxBatchBytes);
        return facts.settingsReplacedAfter(topic, rejection.last())
                .flatMap(LogSettings::maxBatchBytes)
                .flatMap(before -> limit.filter(now -> now > before).map(now -> withRaisedLimit(problem, before, now)))
                .orElseGet(() -> withLimit(problem, topic, limit));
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
        Problem named = limit.map(bytes -> String.format(Locale.ROOT, "The limit is now %,d bytes.", bytes))
                .map(sentence -> problem.adding(FindingText.of(sentence)))
                .orElse(problem);
        if (limit.orElse(DEFAULT_BYTES) >= DEFAULT_BYTES) {
            return named.withCommand(ShellCommand.DESCRIBE_TOPIC, topic);
        }
        return named.adding(
                        FindingText.EMPTY.nextStep("The command raises the limit to Kafka's default of about 1 MB."))
                .withCommand(ShellCommand.ACCEPT_USUAL_RECORDS, topic);
    }
}
