package dev.topoxy.it.topics;

import static dev.topoxy.testkit.topics.PlanFollower.Habit.CONFIRMS_WAIVERS;
import static dev.topoxy.testkit.topics.PlanFollower.Habit.WAITS_FOR_METADATA;
import static dev.topoxy.testkit.topics.Shape.Logic.COPY;
import static dev.topoxy.testkit.topics.Shape.Logic.COUNT;
import static dev.topoxy.testkit.topics.Shape.Logic.GLOBAL_JOIN;
import static dev.topoxy.testkit.topics.Shape.Logic.INTERVAL;
import static dev.topoxy.testkit.topics.Shape.Logic.PREDECESSOR;
import static dev.topoxy.testkit.topics.Shape.Logic.WINDOW_COUNT;
import static dev.topoxy.testkit.topics.Shape.Route.DIRECT;
import static dev.topoxy.testkit.topics.Shape.Route.NEW_KEY;
import static dev.topoxy.testkit.topics.Shape.Route.OWN_TOPIC;
import static dev.topoxy.testkit.topics.Shape.Route.REPARTITION;
import static dev.topoxy.testkit.topics.Shape.Source.MERGE;
import static dev.topoxy.testkit.topics.Shape.Source.STREAM;
import static dev.topoxy.testkit.topics.Shape.Source.TABLE;
import static dev.topoxy.testkit.topics.TopicChangePlatform.ALLOW_SAFE;
import static dev.topoxy.testkit.topics.Trait.APPEND_TIME;
import static dev.topoxy.testkit.topics.Trait.LARGE_RECORDS;
import static dev.topoxy.testkit.topics.Trait.NAMED;
import static dev.topoxy.testkit.topics.Trait.ROCKSDB;
import static dev.topoxy.testkit.topics.Trait.TWO_INSTANCES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.topics.Ending;
import dev.topoxy.testkit.topics.Pipeline;
import dev.topoxy.testkit.topics.PlanFollower;
import dev.topoxy.testkit.topics.PlanFollower.Habit;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes each way through the steps once with real applications, while records flow, and checks every result. It also covers
 * what the twins leave out: Kafka's real tools, the default review, sidecars, and the wait for new metadata.
 */
class FollowedPlansIT {

    /** No multiple of the former size, so that keys also move between old partitions. */
    private static final int PARTITIONS = 5;

    private static final Shape COUNTS = Shape.of(STREAM, DIRECT, COUNT);

    /** {@code steps} must be among those that the user takes, in this order. */
    private record Case(String name, Shape shape, Set<Habit> habits, boolean runsTools, List<String> steps) {
        Case(String name, Shape shape, String... steps) {
            this(name, shape, Set.of(), false, List.of(steps));
        }

        Case with(Habit habit) {
            return new Case(name, shape, Set.of(habit), runsTools, steps);
        }

        Case withRealTools() {
            return new Case(name, shape, habits, true, steps);
        }
    }

    private static final List<Case> CASES = List.of(
            new Case("patient", COUNTS, "deploy", "stop_producers", "start_producers").with(WAITS_FOR_METADATA),
            new Case("tools", Shape.of(STREAM, DIRECT, INTERVAL).with(APPEND_TIME, LARGE_RECORDS), "create_topic")
                    .withRealTools(),
            new Case("merge", Shape.of(MERGE, DIRECT, COPY)).withRealTools(),
            new Case("mergedcount", Shape.of(MERGE, DIRECT, COUNT), "late_records", "deploy").with(CONFIRMS_WAIVERS),
            new Case("shuffle", Shape.of(STREAM, REPARTITION, COPY), "fix_sizes"),
            new Case("regroup", Shape.of(STREAM, NEW_KEY, PREDECESSOR), "deploy"),
            new Case("namedregroup", Shape.of(STREAM, NEW_KEY, COUNT).with(NAMED), "fix_sizes"),
            new Case("twostages", Shape.of(STREAM, DIRECT, PREDECESSOR).withExit(NEW_KEY), "deploy"),
            new Case("table", Shape.of(TABLE, DIRECT, PREDECESSOR).with(NAMED), "deploy"),
            new Case("through", Shape.of(STREAM, OWN_TOPIC, WINDOW_COUNT), "check_order"),
            new Case("lookup", Shape.of(STREAM, DIRECT, GLOBAL_JOIN)));

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void the_printed_steps_alone_give_right_results() throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory);
                SideBySide cases = new SideBySide()) {
            Proxy gateway = platform.startReviewingGateway();
            for (Case each : CASES) {
                for (String protocol : List.of("classic", "streams")) {
                    String id = "plan." + protocol + "." + each.name;
                    cases.begin(id, () -> {
                        Pipeline pipeline =
                                new Pipeline(platform, id, each.shape, protocol, List.of(gateway.bootstrap()));
                        follow(platform, gateway, pipeline, each);
                    });
                }
            }
            cases.begin("plan.review", this::followWithDefaultReview);
            cases.begin("plan.fleet", this::followInFleet);
            cases.assertAllPass();
        }
    }

    /** The gateway starts with {@code topology.changes: reject}, and ends with it. */
    private void followWithDefaultReview() throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            Proxy gateway = platform.start(Mode.GATEWAY, "kafka");
            Pipeline pipeline = new Pipeline(platform, "plan.review", COUNTS, "streams", List.of(gateway.bootstrap()));

            follow(
                    platform,
                    gateway,
                    pipeline,
                    new Case("review", COUNTS, "allow_deployment", "deploy", "restore_review"));

            assertThat(platform.reviews().get(0).valueFor("plan.review")).isEqualTo("reject");
        }
    }

    /** Two instances with RocksDB and exactly-once, each with its sidecar. The user asks a viewer. */
    private void followInFleet() throws Exception {
        try (TopicChangePlatform platform = new TopicChangePlatform(directory)) {
            List<String> sidecars = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                sidecars.add(platform.start(Mode.SIDECAR, "kafka", ALLOW_SAFE).bootstrap());
            }
            Proxy viewer = platform.start(Mode.VIEWER, "kafka");
            Case count = new Case("fleet", COUNTS.with(NAMED, ROCKSDB, TWO_INSTANCES), "deploy").withRealTools();
            Pipeline pipeline = new Pipeline(platform, "plan.fleet", count.shape, "streams", sidecars);
            pipeline.app.settings.put("processing.guarantee", "exactly_once_v2");

            follow(platform, viewer, pipeline, count);
        }
    }

    private void follow(TopicChangePlatform platform, Proxy proxy, Pipeline pipeline, Case subject) throws Exception {
        try (pipeline) {
            assertThat(pipeline.start()).as("%s", pipeline.failure()).isTrue();
            pipeline.feed.resume();
            pipeline.awaitKnownTo(proxy);
            PlanFollower user = new PlanFollower(platform, proxy, pipeline.feed, pipeline.apps(), subject.habits);
            if (subject.runsTools) {
                user.pastingInto(
                        new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", platform.cluster.bootstrap()))::paste);
            }

            Ending ending = user.follow(pipeline.app.topic("a"), PARTITIONS);

            System.out.println(pipeline.app.id() + ": " + ending);
            assertThat(ending.kind()).as("%s%n%s", ending, ending.transcript()).isEqualTo(Ending.Kind.COMPLETE);
            assertThat(ending.steps()).contains("add_partitions");
            if (!subject.steps.isEmpty()) {
                assertThat(ending.steps()).containsSubsequence(subject.steps);
            }
            assertThat(pipeline.restartWithBacklog(Pipeline.PATIENCE)).isEmpty();
            assertThat(pipeline.failure()).isEmpty();
        }
    }
}
