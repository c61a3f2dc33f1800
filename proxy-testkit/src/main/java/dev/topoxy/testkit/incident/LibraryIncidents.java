package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import dev.topoxy.testkit.incident.ForeignConsumer.Library;
import java.time.Duration;
import java.util.List;

/** Consumers of other libraries that subscribe to a misspelled topic. Each library reacts in its own way. */
final class LibraryIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("typo-python", CLASSIC, LibraryIncidents::joinsWithoutPartitions),
            Incident.of("typo-second-topic", CLASSIC, LibraryIncidents::readsTheOtherTopic),
            Incident.of("typo-rdkafka", CLASSIC, scene -> neverJoins(scene, Library.LIBRDKAFKA)),
            Incident.of("typo-kafkajs", CLASSIC, scene -> neverJoins(scene, Library.KAFKAJS)));

    private static final Duration REJECTED_FOR = Duration.ofMinutes(2);

    private LibraryIncidents() {}

    private static String misspelled(Scene scene) {
        return "ni." + scene.name;
    }

    private static void joinsWithoutPartitions(Scene scene) throws Exception {
        scene.watch.evidence();
        ForeignConsumer.start(scene, 0, Library.KAFKA_PYTHON, misspelled(scene));
        scene.watch.expect("topic_missing", misspelled(scene));
    }

    /** This library leaves a missing topic out of its subscription, so nothing ties the error to its group. */
    private static void readsTheOtherTopic(Scene scene) throws Exception {
        scene.feed(4);
        ForeignConsumer.start(scene, 0, Library.LIBRDKAFKA, scene.input, misspelled(scene));
        expectRejectionBesideHealthyMembers(scene);
    }

    private static void neverJoins(Scene scene, Library library) throws Exception {
        ForeignConsumer.start(scene, 0, library, misspelled(scene)).supervise(scene);
        expectRejection(scene);
    }

    /** There is no application. {@code RecordedRejectionsTest} checks the list of rejected clients. */
    static void expectRejection(Scene scene) {
        scene.watch.pass(REJECTED_FOR);
        scene.watch.tolerateAlarms();
    }

    static void expectRejectionBesideHealthyMembers(Scene scene) {
        scene.watch.expectQuiet(REJECTED_FOR);
        scene.watch.awaitHealthy();
    }
}
