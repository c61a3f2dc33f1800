package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.askAboutProtocol;
import static dev.topoxy.testkit.topics.TopicChangePlatform.happensWithin;
import static dev.topoxy.testkit.topics.TopicChangePlatform.publish;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.topics.Change.Twist;
import dev.topoxy.testkit.topics.PlanFollower.Habit;
import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs several applications of one shape beside a twin, on the same records. Each gets one change, by Topoxy's steps. If the
 * plan ends early, the change is made anyway, to learn whether it was harmless. In the end, all restart an instance with a
 * backlog, also the twin.
 *
 * <p>The twin must have exactly the {@link RightResults}, so to differ from those is to differ from the twin. Unlike the twin's
 * results, they also apply if the broker sets the timestamps.
 */
public final class TwinTrial {

    /** How long the results of a refused change must stay wrong, without any change, to count as wrong. */
    private static final Duration SHORT_PATIENCE = Duration.ofSeconds(30);

    private static final int BACKLOG_TICKS = 150;

    /**
     * What has come of one change.
     *
     * @param differences the results that are not those of the twin
     * @param failure why an application has died, or empty
     * @param restored the records that were restored into RocksDB, beyond those of the twin
     */
    public record Outcome(
            String application,
            Shape shape,
            Change change,
            Ending ending,
            List<String> differences,
            String failure,
            long restored) {

        public boolean isHarmless() {
            return differences.isEmpty() && failure.isEmpty() && restored == 0;
        }

        @Override
        public String toString() {
            return "%s (%s; %s): %s; %d differences, %d restored %s"
                    .formatted(application, shape, change, ending, differences.size(), restored, failure);
        }
    }

    private final TopicChangePlatform platform;
    private final Proxy gateway;
    private final String name;
    private final Shape shape;

    public TwinTrial(TopicChangePlatform platform, Proxy gateway, String name, Shape shape) {
        this.platform = platform;
        this.gateway = gateway;
        this.name = name;
        this.shape = shape;
    }

    /** Plays the changes side by side. Leaves out the applications that Kafka does not run even before their change. */
    public List<Outcome> play(List<Change> changes) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Future<Long> restoredByTwin = threads.submit(this::playTwin);
            List<Future<Optional<Outcome>>> runs = new ArrayList<>();
            for (Change change : changes) {
                String id = name + "." + runs.size();
                runs.add(threads.submit(() -> play(id, change, restoredByTwin)));
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Optional<Outcome>> run : runs) {
                run.get().ifPresent(outcomes::add);
            }
            return outcomes;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the records that a plain restart restores. */
    private long playTwin() throws Exception {
        String id = name + ".twin";
        try (Pipeline twin = new Pipeline(platform, id, shape, "classic", List.of(platform.cluster.bootstrap()))) {
            assertThat(twin.start())
                    .as("%s (%s) runs: %s", id, shape, twin.failure())
                    .isTrue();
            List<String> differences = twin.restartWithBacklog(Pipeline.PATIENCE);
            assertThat(twin.failure()).as("the failure of %s (%s)", id, shape).isEmpty();
            assertThat(differences)
                    .as("the wrong results of %s (%s)", id, shape)
                    .isEmpty();
            return twin.app.restoredRecords();
        }
    }

    private Optional<Outcome> play(String id, Change change, Future<Long> restoredByTwin) throws Exception {
        try (Pipeline pipeline = new Pipeline(platform, id, shape, change.protocol(), List.of(gateway.bootstrap()))) {
            ShapeApp app = pipeline.app;
            if (!pipeline.start()) {
                assertThat(app.failure())
                        .as("why %s (%s) does not run", id, shape)
                        .isPresent();
                return Optional.empty();
            }
            setResetPolicy(app, change.twist());
            pipeline.awaitKnownTo(gateway);
            Ending ending = change.equals(Change.SWITCH) ? switchProtocol(pipeline) : grow(pipeline, change);
            List<String> differences =
                    pipeline.restartWithBacklog(ending.hadExitCode0() ? Pipeline.PATIENCE : SHORT_PATIENCE);
            String failure = pipeline.failure().map(Throwable::toString).orElse("");
            long restored = Math.max(0, app.restoredRecords() - restoredByTwin.get());
            return Optional.of(new Outcome(id, shape, change, ending, differences, failure, restored));
        }
    }

    /** The application has committed offsets by now, so the policy only applies to new partitions. */
    private static void setResetPolicy(ShapeApp app, Twist twist) {
        switch (twist) {
            case LATEST_IN_SETTINGS -> app.settings.put("auto.offset.reset", "latest");
            case LATEST_WITH_PREFIX -> app.settings.put("main.consumer.auto.offset.reset", "latest");
            case LATEST_IN_CODE -> app.setLatestInCode();
            default -> {}
        }
        if (app.startsAtLatest()) {
            app.restart();
        }
    }

    private Ending switchProtocol(Pipeline pipeline) throws Exception {
        pipeline.feed.resume();
        publish(gateway, pipeline.app);
        CommandResult answer = askAboutProtocol(gateway, pipeline.app.id());
        pipeline.app.settings.put("group.protocol", "streams");
        pipeline.app.restart();
        boolean passes = answer.exitCode() == 0;
        return passes
                ? new Ending(Ending.Kind.COMPLETE, true, "", List.of(), answer.output())
                : new Ending(Ending.Kind.REFUSED, false, "check-protocol", List.of(), answer.output());
    }

    private Ending grow(Pipeline pipeline, Change change) throws Exception {
        String topic = pipeline.app.topic(change.input());
        if (change.twist() == Twist.BACKLOG) {
            pipeline.app.pause();
            Thread.sleep(1_000);
            pipeline.feed.burst(BACKLOG_TICKS);
        } else if (change.sizeBefore(shape) != shape.sizeOf(change.input())) {
            resizeCarelessly(pipeline, topic, change.sizeBefore(shape));
        }
        pipeline.feed.resume();
        Ending ending = new PlanFollower(platform, gateway, pipeline.feed, pipeline.apps(), habitsFor(change))
                .follow(topic, change.sizeAfter(shape));
        if (!ending.hadExitCode0() && pipeline.failure().isEmpty()) {
            growAnyway(pipeline, topic, change.sizeAfter(shape));
        }
        return ending;
    }

    private static Set<Habit> habitsFor(Change change) {
        Set<Habit> habits = EnumSet.noneOf(Habit.class);
        if (change.confirmsWaivers()) {
            habits.add(Habit.CONFIRMS_WAIVERS);
        }
        if (change.twist() == Twist.OLD_PRODUCER) {
            habits.add(Habit.KEEPS_OLD_PRODUCER);
        }
        return habits;
    }

    /**
     * Changes the size of an input without any steps. An application that dies of that, or would process records in the wrong
     * tasks, stays stopped, so that its state can still be saved. A death at this point does not count.
     */
    private void resizeCarelessly(Pipeline pipeline, String topic, int partitions) throws Exception {
        ShapeApp app = pipeline.app;
        if (app.isClassic()) {
            publish(gateway, app);
        }
        app.stop();
        pipeline.feed.restartProducer();
        if (partitions > shape.sizeOfA()) {
            platform.growTopic(topic, partitions);
        } else {
            platform.recreateInput(shape, topic, partitions);
        }
        app.start();
        boolean mixesUpKeys = shape.merges() && shape.route() == Route.DIRECT && shape.logic() != Logic.COPY;
        if (!app.awaitRunning() || mixesUpKeys) {
            app.stop();
            app.forgetFailure();
        }
    }

    private void growAnyway(Pipeline pipeline, String topic, int partitions) throws Exception {
        ShapeApp app = pipeline.app;
        platform.growTopic(topic, partitions);
        pipeline.feed.restartProducer();
        pipeline.feed.burst(PlanFollower.FIRST_RECORDS);
        pipeline.feed.resume();
        app.start();
        happensWithin(Feed.TICK.multipliedBy(Feed.ROUND), () -> app.failure().isPresent());
        if (app.isClassic() && app.failure().isEmpty()) {
            // Saves the wait for metadata.max.age.ms.
            app.restart();
        }
    }
}
