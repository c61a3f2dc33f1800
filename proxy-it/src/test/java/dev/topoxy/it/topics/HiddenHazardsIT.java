package dev.topoxy.it.topics;

import static dev.topoxy.testkit.topics.Shape.Logic.CHANGING_TABLE_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.COPY;
import static dev.topoxy.testkit.topics.Shape.Logic.COUNT;
import static dev.topoxy.testkit.topics.Shape.Logic.INTERVAL;
import static dev.topoxy.testkit.topics.Shape.Logic.REMEMBERED_OFFSET;
import static dev.topoxy.testkit.topics.Shape.Logic.SUPPRESSED_SESSIONS;
import static dev.topoxy.testkit.topics.Shape.Logic.WINDOW_COUNT;
import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;
import static dev.topoxy.testkit.topics.Trait.APPEND_TIME;
import static dev.topoxy.testkit.topics.Trait.LARGE_RECORDS;
import static dev.topoxy.testkit.topics.Trait.MISSING_KEYS;
import static dev.topoxy.testkit.topics.Trait.NAMED;
import static dev.topoxy.testkit.topics.Trait.NO_TIMESTAMPS;
import static dev.topoxy.testkit.topics.Trait.OWN_PARTITIONER;
import static dev.topoxy.testkit.topics.Trait.RESERIALIZED_KEYS;
import static dev.topoxy.testkit.topics.Trait.ROCKSDB;
import static dev.topoxy.testkit.topics.Trait.SHORT_GRACE;
import static dev.topoxy.testkit.topics.Trait.TWO_INSTANCES;
import static dev.topoxy.testkit.topics.Trait.WINDOWED_KEYS;
import static dev.topoxy.testkit.topics.Trait.WINDOWS_DOWNSTREAM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.topics.Change;
import dev.topoxy.testkit.topics.Change.Twist;
import dev.topoxy.testkit.topics.Ending;
import dev.topoxy.testkit.topics.Feed;
import dev.topoxy.testkit.topics.PlanFollower;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import dev.topoxy.testkit.topics.Shape.Source;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import dev.topoxy.testkit.topics.Trait;
import dev.topoxy.testkit.topics.TwinTrial;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows the inputs of applications whose code or records could make the steps do harm, in ways that Topoxy cannot see. Each
 * plan must either end with the results of an unchanged twin, or stop at the step that finds the hazard.
 */
class HiddenHazardsIT {

    private static final Change CLASSIC = Change.growth("classic", Twist.NONE);
    private static final Change STREAMS = Change.growth("streams", Twist.NONE);

    private record Case(String name, Shape shape, Consumer<Outcome> check, List<Change> changes) {
        Case(String name, Shape shape, Consumer<Outcome> check, Change... changes) {
            this(name, shape, check, List.of(changes));
        }
    }

    private static final List<Case> CASES = List.of(
            new Case("reserialized-keys", direct(COUNT, RESERIALIZED_KEYS), takesTheCopy(), STREAMS),
            new Case("missing-keys", direct(COUNT, MISSING_KEYS), takesTheCopy(), CLASSIC),
            new Case("no-restore", direct(COUNT, ROCKSDB), takesTheCopy(), CLASSIC, STREAMS),
            new Case("windowed-keys", direct(COUNT, WINDOWED_KEYS), stopsAt("check_records"), STREAMS),
            new Case("own-partitioner", direct(COUNT, OWN_PARTITIONER), stopsAt("check_records"), STREAMS),
            new Case(
                    "short-grace-downstream",
                    direct(COPY, TWO_INSTANCES, WINDOWS_DOWNSTREAM, SHORT_GRACE),
                    stopsAt("check_order"),
                    CLASSIC,
                    STREAMS),
            new Case("long-grace-downstream", direct(COPY, TWO_INSTANCES, WINDOWS_DOWNSTREAM), completes(), STREAMS),
            new Case("changing-rows", direct(CHANGING_TABLE_JOIN), stopsAt("obstacle"), STREAMS),
            new Case("suppressed-sessions", direct(SUPPRESSED_SESSIONS, SHORT_GRACE), stopsAt("obstacle"), CLASSIC),
            new Case(
                    "sessions-behind-a-topic",
                    Shape.of(Source.STREAM, Route.FIXED_REPARTITION, SUPPRESSED_SESSIONS)
                            .with(NAMED, SHORT_GRACE, TWO_INSTANCES),
                    stopsAt("check_order"),
                    STREAMS),
            new Case("append-time-windows", direct(WINDOW_COUNT, APPEND_TIME), stopsAt("obstacle"), STREAMS),
            new Case("append-time-intervals", direct(INTERVAL, APPEND_TIME), takesTheCopy(), STREAMS),
            new Case("remembered-offset", direct(REMEMBERED_OFFSET), stopsAt("check_state"), STREAMS),
            new Case(
                    "own-reset-policy",
                    direct(COPY),
                    stopsAt("reset_policy"),
                    Change.growth("classic", Twist.LATEST_IN_CODE),
                    Change.growth("classic", Twist.LATEST_WITH_PREFIX)),
            new Case("large-records", direct(COUNT, LARGE_RECORDS), takesTheCopy(), STREAMS),
            new Case("no-timestamps", direct(COUNT, NO_TIMESTAMPS), stopsAt("check_records"), CLASSIC),
            new Case(
                    "shrunk-from-6-to-2",
                    direct(COUNT).withSize(6),
                    takesTheCopy(),
                    Change.growth("streams", Twist.HAS_SHRUNK)),
            new Case(
                    "grown-from-3-to-4",
                    direct(COUNT).withSize(3),
                    takesTheCopy(),
                    Change.growth("classic", Twist.HAS_GROWN),
                    Change.growth("streams", Twist.HAS_GROWN)));

    private static Shape direct(Logic logic, Trait... traits) {
        return Shape.of(Source.STREAM, Route.DIRECT, logic).with(NAMED).with(traits);
    }

    private static Consumer<Outcome> completes() {
        return outcome -> {
            assertThat(outcome.ending().kind()).isEqualTo(Ending.Kind.COMPLETE);
            assertThat(outcome.isHarmless()).as("%s", outcome.differences()).isTrue();
        };
    }

    private static Consumer<Outcome> takesTheCopy() {
        return completes()
                .andThen(outcome -> assertThat(outcome.ending().steps()).contains("check_records", "deploy"));
    }

    /** The trial adds the partitions anyway, which shows that the plan has stopped for a reason. */
    private static Consumer<Outcome> stopsAt(String step) {
        return outcome -> {
            assertThat(outcome.ending().kind()).isEqualTo(Ending.Kind.REFUSED);
            assertThat(outcome.ending().where()).isEqualTo(step);
            assertThat(outcome.ending().steps()).doesNotContain("deploy");
            assertThat(outcome.isHarmless()).isFalse();
        };
    }

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void a_plan_gives_exact_results_or_stops_in_time(@TempDir Path directory) throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory);
                SideBySide cases = new SideBySide()) {
            Proxy gateway = platform.startReviewingGateway();
            cases.begin("share-group", () -> followWithShareGroup(platform, gateway, directory));
            for (Case each : CASES) {
                cases.begin(each.name, () -> {
                    List<Outcome> outcomes = new TwinTrial(platform, gateway, each.name, each.shape).play(each.changes);
                    outcomes.forEach(System.out::println);
                    assertThat(outcomes)
                            .as(() -> outcomes.stream()
                                    .map(outcome -> outcome.ending().transcript())
                                    .toList()
                                    .toString())
                            .hasSameSizeAs(each.changes)
                            .allSatisfy(each.check);
                });
            }
            cases.assertAllPass();
        }
    }

    /** A share group starts new partitions at their end, unless the group has a setting at the brokers. */
    private static void followWithShareGroup(TopicChangePlatform platform, Proxy gateway, Path directory)
            throws Exception {
        String topic = "shared.a";
        platform.createTopic(topic, 2);
        var shell = new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", platform.cluster.bootstrap()));
        try (ShareGroup group = new ShareGroup("shared", topic, gateway.bootstrap(), platform.admin);
                Feed feed = new Feed(direct(COPY), platform.cluster.bootstrap(), "shared")) {
            feed.resume();
            patiently("the share group to read").until(() -> group.values().size() > Feed.ROUND);
            int first = feed.ticks();
            TopicChangePlatform.awaitReader(gateway, group.id(), topic, 2);

            Ending ending = new PlanFollower(platform, gateway, feed, List.of(group), Set.of())
                    .pastingInto(shell::paste)
                    .follow(topic, 5);
            feed.finish();

            System.out.println("shared: " + ending);
            assertThat(ending.kind()).as("%s%n%s", ending, ending.transcript()).isEqualTo(Ending.Kind.COMPLETE);
            assertThat(ending.steps()).containsSubsequence("reset_policy", "add_partitions", "restore_reset_policy");
            assertThat(group.resetPolicy()).isEqualTo("latest");
            List<String> sent = IntStream.range(first, feed.ticks())
                    .mapToObj(tick -> "a" + tick)
                    .toList();
            patiently("all records")
                    .untilAsserted(() -> assertThat(group.values()).containsAll(sent));
        }
    }
}
