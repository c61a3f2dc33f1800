package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.askAboutGrowth;
import static dev.topoxy.testkit.topics.TopicChangePlatform.askAboutProtocol;
import static dev.topoxy.testkit.topics.TopicChangePlatform.happensWithin;
import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;
import static dev.topoxy.testkit.topics.TopicChangePlatform.publish;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Runs several applications of one shape beside a twin, on the same records. Asks Topoxy about one change for each, makes
 * that change whatever the answer is, and compares the results with those of the twin, which is left alone.
 */
public final class TwinTrial {

    /** Clients find new partitions within {@code metadata.max.age.ms}. */
    private static final Duration METADATA_AGE = Duration.ofSeconds(315);

    /** With the streams protocol, they find them within a few heartbeats. */
    private static final Duration HEARTBEATS = Duration.ofSeconds(40);

    /** The ticks before the question. Topoxy needs two commits to know a rate. */
    private static final int WARM_UP = 75;

    /** What else is true of an application when it changes. */
    public enum Twist {
        NONE,
        BACKLOG,
        STARTS_AT_LATEST,
        /** The producer keeps running, so it finds the new partitions late. */
        OLD_PRODUCER
    }

    /** More partitions for an input, or with 0 of them a switch from the classic to the streams protocol. */
    public record Change(String protocol, String input, int added, Twist twist) {

        public static final Change SWITCH = new Change("classic", "a", 0, Twist.NONE);

        /**
         * Returns five changes. Those that wait for new metadata take twice as long as the others, so a trial has either
         * mostly those, or none.
         */
        public static List<Change> generate(Shape shape, Random random) {
            boolean mayWait = random.nextInt(3) == 0;
            List<Change> changes = new ArrayList<>();
            changes.add(mayWait ? growth(shape, "streams", Twist.OLD_PRODUCER, random) : SWITCH);
            List<Twist> twists = mayWait
                    ? List.of(Twist.NONE, Twist.BACKLOG, Twist.STARTS_AT_LATEST, Twist.OLD_PRODUCER)
                    : List.of(Twist.NONE, Twist.BACKLOG, Twist.STARTS_AT_LATEST);
            while (changes.size() < 5) {
                Twist twist = changes.size() < 3 ? Twist.NONE : twists.get(random.nextInt(twists.size()));
                changes.add(growth(shape, mayWait ? "classic" : "streams", twist, random));
            }
            return changes;
        }

        boolean waitsForMetadata() {
            return added > 0 && (protocol.equals("classic") || twist == Twist.OLD_PRODUCER);
        }

        private static Change growth(Shape shape, String protocol, Twist twist, Random random) {
            String input = shape.inputs().get(random.nextInt(shape.inputs().size()));
            boolean needsOldRows =
                    twist == Twist.STARTS_AT_LATEST && shape.logic().readsTable();
            return new Change(protocol, input, 1 + random.nextInt(3), needsOldRows ? Twist.BACKLOG : twist);
        }
    }

    /** What has come of one change. {@code differences} counts the results that are not those of the twin. */
    public record Outcome(
            String application, Shape shape, Change change, CommandResult answer, long differences, String failure) {
        public boolean isHarmless() {
            return differences == 0 && failure.isEmpty();
        }

        @Override
        public String toString() {
            return "%s: exit code %d, %d differences, %s, %s %s"
                    .formatted(application, answer.exitCode(), differences, change, shape, failure);
        }
    }

    private final TopicChangePlatform platform;
    private final Proxy gateway;
    private final Shape shape;
    private final ShapeApp twin;
    private final Map<ShapeApp, Change> changes = new LinkedHashMap<>();

    public TwinTrial(TopicChangePlatform platform, Proxy gateway, String name, Shape shape, List<Change> planned) {
        this.platform = platform;
        this.gateway = gateway;
        this.shape = shape;
        twin = new ShapeApp(name + ".twin", shape, "classic", List.of(platform.cluster.bootstrap()));
        for (Change change : planned) {
            var app = new ShapeApp(name + "." + changes.size(), shape, change.protocol, List.of(gateway.bootstrap()));
            if (change.twist == Twist.STARTS_AT_LATEST) {
                app.settings.put("auto.offset.reset", "latest");
            }
            changes.put(app, change);
        }
    }

    /** Plays the changes. Leaves out the applications that Kafka does not run even before their change. */
    public List<Outcome> play() throws Exception {
        List<ShapeApp> all =
                Stream.concat(Stream.of(twin), changes.keySet().stream()).toList();
        all.forEach(platform::createTopicsOf);
        try (Feed feed = new Feed(shape, platform.cluster.bootstrap(), ids(all.stream()))) {
            all.forEach(ShapeApp::start);
            patiently("the start of " + shape).until(() -> all.stream().allMatch(TwinTrial::hasStarted));
            changes.keySet().removeIf(app -> app.failure().isPresent());
            warmUp(feed);
            Map<ShapeApp, CommandResult> answers = new LinkedHashMap<>();
            for (ShapeApp app : changes.keySet()) {
                answers.put(app, askAndChange(app, feed));
            }
            boolean waitsForMetadata = changes.values().stream().anyMatch(Change::waitsForMetadata);
            happensWithin(
                    waitsForMetadata ? METADATA_AGE : HEARTBEATS,
                    () -> changes.entrySet().stream()
                            .allMatch(each -> hasSettled(each.getKey(), each.getValue(), feed)));
            all.forEach(ShapeApp::resume);
            awaitTicks(feed, Feed.ROUND + 6);
            feed.pause();
            return compare(feed, answers);
        } finally {
            all.forEach(ShapeApp::close);
        }
    }

    private static List<String> ids(Stream<ShapeApp> apps) {
        return apps.map(app -> app.id).toList();
    }

    private static boolean hasStarted(ShapeApp app) {
        return app.isRunning() || app.failure().isPresent();
    }

    private void warmUp(Feed feed) throws Exception {
        for (ShapeApp app : changes.keySet()) {
            if (app.isClassic()) {
                publish(gateway, app);
            }
        }
        feed.resume();
        awaitTicks(feed, 5);
        changes.forEach((app, change) -> {
            if (change.twist == Twist.BACKLOG) {
                app.pause();
            }
        });
        awaitTicks(feed, WARM_UP);
    }

    private static void awaitTicks(Feed feed, int more) {
        int last = feed.ticks() + more;
        patiently("the feed").until(() -> feed.ticks() >= last);
    }

    private CommandResult askAndChange(ShapeApp app, Feed feed) throws Exception {
        Change change = changes.getOrDefault(app, Change.SWITCH);
        if (change.equals(Change.SWITCH)) {
            CommandResult answer = askAboutProtocol(gateway, app.id);
            app.stop();
            app.settings.put("group.protocol", "streams");
            app.start();
            return answer;
        }
        String topic = app.topic(change.input);
        List<String> confirmed = new ArrayList<>();
        for (JsonNode conditions : askAboutGrowth(gateway, topic, target(change), List.of(), "json")
                .json()
                .findValues("conditions")) {
            conditions.forEach(each -> {
                if (Conditions.holds(
                        app, each.path("name").asText(), each.path("statement").asText())) {
                    confirmed.add(app.id + ":" + each.path("name").asText());
                }
            });
        }
        CommandResult answer = askAboutGrowth(gateway, topic, target(change), confirmed, "text");
        platform.growTopic(topic, target(change));
        if (change.twist != Twist.OLD_PRODUCER) {
            feed.restartProducerOf(List.of(app.id));
        }
        return answer;
    }

    private int target(Change change) {
        return shape.sizeOf(change.input) + change.added;
    }

    /** Returns whether the application and its producer have found the new partitions, or never will. */
    private boolean hasSettled(ShapeApp app, Change change, Feed feed) {
        String topic = app.topic(change.input);
        boolean isGlobal = shape.logic() == Shape.Logic.GLOBAL_JOIN && change.input.equals("b");
        return app.failure().isPresent()
                || (feed.partitionsKnownFor(app.id, topic) == target(change)
                        && (isGlobal || app.reads(topic, target(change) - 1)));
    }

    private List<Outcome> compare(Feed feed, Map<ShapeApp, CommandResult> answers) {
        Map<String, String> right = feed.expected();
        patiently("the twin of " + shape).until(() -> twin.differencesTo(right), differences -> differences == 0);
        happensWithin(
                Duration.ofSeconds(30),
                () -> changes.keySet().stream()
                        .allMatch(app -> app.failure().isPresent() || app.differencesTo(twin.results()) == 0));
        List<Outcome> outcomes = new ArrayList<>();
        answers.forEach((app, answer) -> outcomes.add(new Outcome(
                app.id,
                shape,
                changes.getOrDefault(app, Change.SWITCH),
                answer,
                app.differencesTo(twin.results()),
                app.failure().map(Throwable::toString).orElse(""))));
        return outcomes;
    }
}
