package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.topics.Feed.Event;
import dev.topoxy.testkit.topics.Shape.Logic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** An application with its topics, its producer, and the application that reads its output if there is one. */
public final class Pipeline implements AutoCloseable {

    /** How long results must stay wrong, without any change, to count as wrong if they are expected to be right. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    public final ShapeApp app;
    public final Feed feed;

    private final List<ShapeApp> apps = new ArrayList<>();

    /** Creates the topics. The applications connect to {@code bootstraps}, and the producer to the broker. */
    public Pipeline(TopicChangePlatform platform, String id, Shape shape, String protocol, List<String> bootstraps) {
        app = new ShapeApp(id, shape, protocol, bootstraps);
        apps.add(app);
        if (shape.has(Trait.WINDOWS_DOWNSTREAM)) {
            apps.add(new ShapeApp(ShapeTopology.downstreamOf(id), shape.downstream(), protocol, bootstraps));
        }
        apps.forEach(platform::createTopicsOf);
        feed = new Feed(shape, platform.cluster.bootstrap(), id);
    }

    public List<ShapeApp> apps() {
        return apps;
    }

    /** Starts the applications, and gives each key some state. Returns false if Kafka does not run them. */
    public boolean start() throws InterruptedException {
        apps.forEach(ShapeApp::start);
        if (!apps.stream().allMatch(ShapeApp::awaitRunning)) {
            return false;
        }
        feed.burst(Feed.ROUND);
        if (app.shape.logic() == Logic.SUPPRESSED_SESSIONS) {
            // No session closes yet, so no result shows that the records have arrived.
            Thread.sleep(10_000);
        } else {
            patiently("the first results of " + app.id())
                    .pollInterval(Feed.TICK)
                    .untilAsserted(() -> assertThat(differences()).isEmpty());
        }
        return true;
    }

    /** Waits until a proxy knows that the applications read their inputs, as it does for those that have run for a while. */
    public void awaitKnownTo(Proxy proxy) {
        for (ShapeApp each : apps) {
            for (String input : each.shape.inputs()) {
                TopicChangePlatform.awaitReader(proxy, each.id(), each.topic(input), each.shape.sizeOf(input));
            }
        }
    }

    /**
     * Lets one instance fall behind by minutes while any other goes on, and restarts it. Returns the results that are wrong
     * once none has changed for {@code patience}.
     */
    public List<String> restartWithBacklog(Duration patience) throws InterruptedException, ExecutionException {
        feed.pause();
        feed.restartProducer();
        app.resume();
        // What is still on its way belongs to the time before the backlog.
        Thread.sleep(2_000);
        if (failure().isEmpty()) {
            app.pauseFirstInstance();
            Thread.sleep(1_000);
            feed.finish();
            Thread.sleep(3_000);
            app.restartFirstInstance();
            app.awaitRunning();
        }
        List<String> differences = differences();
        Instant lastChange = Instant.now();
        while (!differences.isEmpty() && failure().isEmpty() && Instant.now().isBefore(lastChange.plus(patience))) {
            Thread.sleep(2_000);
            List<String> now = differences();
            lastChange = now.equals(differences) ? lastChange : Instant.now();
            differences = now;
        }
        return differences;
    }

    private List<String> differences() throws InterruptedException, ExecutionException {
        List<Event> events = feed.events();
        List<String> differences = new ArrayList<>();
        for (ShapeApp each : apps) {
            differences.addAll(RightResults.differences(RightResults.of(each.shape.logic(), events), each.results()));
            // Records without a key do not reach the output.
            events = events.stream().filter(event -> event.key() != null).toList();
        }
        return differences;
    }

    /** Returns why an application has died. */
    public Optional<Throwable> failure() {
        return apps.stream().flatMap(each -> each.failure().stream()).findFirst();
    }

    @Override
    public void close() {
        feed.close();
        apps.forEach(ShapeApp::close);
    }
}
