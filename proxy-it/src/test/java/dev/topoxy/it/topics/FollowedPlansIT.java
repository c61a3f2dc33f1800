package dev.topoxy.it.topics;

import static dev.topoxy.testkit.topics.Shape.Logic.COPY;
import static dev.topoxy.testkit.topics.Shape.Logic.COUNT;
import static dev.topoxy.testkit.topics.Shape.Logic.FOREIGN_KEY_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.GLOBAL_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.PREDECESSOR;
import static dev.topoxy.testkit.topics.Shape.Logic.REKEYED_STREAM_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.STREAM_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.TABLE_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.WINDOW_COUNT;
import static dev.topoxy.testkit.topics.Shape.Route.DIRECT;
import static dev.topoxy.testkit.topics.Shape.Route.FIXED_REPARTITION;
import static dev.topoxy.testkit.topics.Shape.Route.NEW_KEY;
import static dev.topoxy.testkit.topics.Shape.Route.OWN_TOPIC;
import static dev.topoxy.testkit.topics.Shape.Route.REPARTITION;
import static dev.topoxy.testkit.topics.Shape.Source.MERGE;
import static dev.topoxy.testkit.topics.Shape.Source.STREAM;
import static dev.topoxy.testkit.topics.Shape.Source.TABLE;
import static dev.topoxy.testkit.topics.Shape.Source.TWO_TOPICS;
import static dev.topoxy.testkit.topics.TopicChangePlatform.ask;
import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.topics.Edits;
import dev.topoxy.testkit.topics.Feed;
import dev.topoxy.testkit.topics.PlanFollower;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.ShapeApp;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows an input of real applications by the printed steps alone, while records flow, and checks every result. All run side
 * by side, because a classic application needs five minutes to find new partitions. {@code -Dtopoxy.plans=REGEX} selects
 * some by their id.
 */
class FollowedPlansIT {

    /** No multiple of the former size, so that keys also move between old partitions. */
    private static final int PARTITIONS = 5;

    private static final String ALLOW = "topology.changes.groups: {\"plan.*\": allow}";
    private static final Pattern TOPICS_TOOL =
            Pattern.compile("kafka-topics\\.sh .* --(create|alter) --topic '?([^' ]+)'? --partitions (\\d+)");

    /** What a user does besides taking the steps. */
    private enum Habit {
        NONE,
        CONFIRMS_LATE_RECORDS,
        STARTS_AT_LATEST,
        /** Afterwards follows "Give the state more tasks" in the guide. */
        WANTS_MORE_TASKS
    }

    private record Case(String name, Shape shape, String input, Habit habit) {
        Case(String name, Shape shape) {
            this(name, shape, "a", Habit.NONE);
        }
    }

    private static final List<Case> CASES = List.of(
            new Case("copy", Shape.of(STREAM, DIRECT, COPY)),
            new Case("latest", Shape.of(STREAM, DIRECT, COPY), "a", Habit.STARTS_AT_LATEST),
            new Case("shuffle", Shape.of(STREAM, REPARTITION, COPY)),
            new Case("merge", Shape.of(MERGE, DIRECT, COPY)),
            new Case("twotopics", Shape.of(TWO_TOPICS, DIRECT, COPY), "b", Habit.NONE),
            new Case("mergedcount", Shape.of(MERGE, DIRECT, COUNT), "a", Habit.CONFIRMS_LATE_RECORDS),
            new Case("count", Shape.of(STREAM, DIRECT, COUNT)),
            new Case("namedcount", Shape.of(STREAM, DIRECT, COUNT).named(), "a", Habit.CONFIRMS_LATE_RECORDS),
            new Case("moretasks", Shape.of(STREAM, DIRECT, COUNT).named(), "a", Habit.WANTS_MORE_TASKS),
            new Case("twostages", Shape.of(STREAM, DIRECT, PREDECESSOR).withExit(NEW_KEY)),
            new Case("regroup", Shape.of(STREAM, NEW_KEY, PREDECESSOR)),
            new Case("namedregroup", Shape.of(STREAM, NEW_KEY, COUNT).named()),
            new Case("fixed", Shape.of(STREAM, FIXED_REPARTITION, PREDECESSOR).named()),
            new Case("through", Shape.of(STREAM, OWN_TOPIC, WINDOW_COUNT).withShortGrace()),
            new Case("windows", Shape.of(STREAM, DIRECT, WINDOW_COUNT).named()),
            new Case("table", Shape.of(TABLE, DIRECT, PREDECESSOR).named()),
            new Case("joinedstream", Shape.of(STREAM, DIRECT, TABLE_JOIN)),
            new Case("joinedtable", Shape.of(STREAM, DIRECT, TABLE_JOIN), "b", Habit.NONE),
            new Case("lookup", Shape.of(STREAM, DIRECT, GLOBAL_JOIN)),
            new Case("foreignkey", Shape.of(STREAM, DIRECT, FOREIGN_KEY_JOIN), "b", Habit.NONE),
            new Case("windowjoin", Shape.of(STREAM, DIRECT, STREAM_JOIN), "b", Habit.NONE),
            new Case("rekeyedjoin", Shape.of(STREAM, NEW_KEY, STREAM_JOIN).withShortGrace()),
            new Case("bothrekeyed", Shape.of(STREAM, NEW_KEY, REKEYED_STREAM_JOIN)));

    private final Pattern selected = Pattern.compile(System.getProperty("topoxy.plans", ""));
    private final ExecutorService users = Executors.newCachedThreadPool();
    private final Map<String, Future<?>> runs = new LinkedHashMap<>();

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void the_printed_steps_alone_give_right_results(@TempDir Path directory) throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            Proxy gateway = platform.start(Mode.GATEWAY, "memory", ALLOW);
            var shell = new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", platform.cluster.bootstrap()));
            for (String protocol : List.of("classic", "streams")) {
                for (Case each : CASES) {
                    String id = "plan." + protocol + "." + each.name;
                    begin(id, () -> {
                        ShapeApp app = new ShapeApp(id, each.shape, protocol, List.of(gateway.bootstrap()));
                        // This case has both kinds of commands.
                        boolean runsTools = each.name.equals("count");
                        follow(
                                platform,
                                gateway,
                                app,
                                each,
                                runsTools ? shell::paste : line -> applyWithoutTool(platform, line));
                    });
                }
            }
            begin("plan.fleet", () -> followInFleet(directory));
            SoftAssertions.assertSoftly(all -> runs.forEach(
                    (id, run) -> all.assertThatCode(run::get).as(id).doesNotThrowAnyException()));
            assertThat(runs).isNotEmpty();
        } finally {
            users.shutdownNow();
        }
    }

    private interface Run {
        void play() throws Exception;
    }

    private void begin(String id, Run run) throws InterruptedException {
        if (selected.matcher(id).find()) {
            runs.put(id, users.submit(() -> {
                run.play();
                return id;
            }));
            // Spreads the starts, which cost the most CPU.
            Thread.sleep(3_000);
        }
    }

    /** Two instances with RocksDB and exactly-once, each with its sidecar. The user asks a viewer, and runs Kafka's tools. */
    private static void followInFleet(Path directory) throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            List<String> sidecars = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                sidecars.add(platform.start(Mode.SIDECAR, "kafka", ALLOW).bootstrap());
            }
            Proxy viewer = platform.start(Mode.VIEWER, "kafka");
            Case count = new Case("fleet", Shape.of(STREAM, DIRECT, COUNT).named());
            ShapeApp app = new ShapeApp("plan.fleet", count.shape, "streams", sidecars);
            app.settings.putAll(Map.of("default.dsl.store", "rocksDB", "processing.guarantee", "exactly_once_v2"));
            var shell = new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", platform.cluster.bootstrap()));
            follow(platform, viewer, app, count, shell::paste);
        }
    }

    private static void follow(
            TopicChangePlatform platform, Proxy proxy, ShapeApp app, Case subject, PlanFollower.Shell shell) {
        platform.createTopicsOf(app);
        try (app;
                Feed feed = new Feed(app.shape, platform.cluster.bootstrap(), List.of(app.id))) {
            PlanFollower user = new PlanFollower(proxy, shell, app, feed);
            if (subject.habit == Habit.STARTS_AT_LATEST) {
                app.settings.put("auto.offset.reset", "latest");
            } else if (subject.habit == Habit.CONFIRMS_LATE_RECORDS) {
                user.confirm("late_records");
            }
            app.start();
            patiently("the start").until(app::isRunning);
            String topic = app.topic(subject.input);
            feed.resume();
            awaitRound(feed);
            patiently("Topoxy to see it read")
                    .until(() -> ask(proxy, "topic", topic).output(), text -> text.contains("last seen"));

            user.follow(topic, PARTITIONS);

            awaitRound(feed);
            feed.pause();
            awaitRightResults(app, feed, user);
            assertThat(user.kinds()).contains("add_partitions");
            assertThat(app.reads(topic, PARTITIONS - 1)).isTrue();
            System.out.println(app.id + " has " + app.results().size() + " right results after " + user.kinds());
            if (subject.habit == Habit.WANTS_MORE_TASKS) {
                app.edits.afterSource.replaceAll((input, added) -> new Edits.Repartition(added.name(), PARTITIONS));
                app.startOverAs(app.id + ".copy");
                awaitRightResults(app, feed, user);
            }
        }
    }

    private static void awaitRightResults(ShapeApp app, Feed feed, PlanFollower user) {
        patiently("the results")
                .untilAsserted(() -> assertThat(app.results())
                        .as("after %s, with %s", user.kinds(), app.failure())
                        .containsExactlyInAnyOrderEntriesOf(feed.expected()));
    }

    private static void awaitRound(Feed feed) {
        int last = feed.ticks() + Feed.ROUND;
        patiently("a record for each key").until(() -> feed.ticks() > last);
    }

    /** Does what a call of {@code kafka-topics.sh} asks for, and saves the start of a JVM. */
    private static void applyWithoutTool(TopicChangePlatform platform, String line) throws Exception {
        Matcher call = TOPICS_TOOL.matcher(line);
        assertThat(call.matches()).as(line).isTrue();
        if (call.group(1).equals("create")) {
            platform.createTopic(call.group(2), Integer.parseInt(call.group(3)));
        } else {
            platform.growTopic(call.group(2).replace("\\.", "."), Integer.parseInt(call.group(3)));
        }
    }
}
