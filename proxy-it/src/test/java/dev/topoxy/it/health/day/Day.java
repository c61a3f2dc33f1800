package dev.topoxy.it.health.day;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/** The broker, the proxies and the applications of the day. It samples the truth and all views while the script runs. */
final class Day {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** How long a true answer may take, also on a starved machine. The monitor's replays assert the promised times. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final ClusterSpec BROKER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withFastHeartbeats()
            .withProperty("group.streams.session.timeout.ms", Long.toString(Instances.SESSION_TIMEOUT.toMillis()));

    /** A part of the script. */
    interface Story {
        void play() throws Exception;
    }

    private final DayLog log = new DayLog();
    private final ExecutorService stories = Executors.newCachedThreadPool();
    private final ScheduledExecutorService samplers = Executors.newScheduledThreadPool(View.Role.values().length + 1);
    private final Map<View.Role, View> views = new ConcurrentHashMap<>();
    private final List<Facts> applications = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();
    private final TestEnvironment environment = new TestEnvironment(KafkaCluster.start(BROKER));
    private final TrueOffsets offsets = new TrueOffsets(environment.admin);
    private final Feed feed = new Feed(environment.cluster.bootstrap());

    /** Starts the proxies and the sampling. */
    void begin(Path directory) throws InterruptedException {
        Coordinators.awaitReady(environment.cluster);
        sideBySide(Stream.of(View.Role.values())
                .<Story>map(role -> () -> startView(role, directory))
                .toList());
        repeat(TrueOffsets.SAMPLE_INTERVAL, () -> offsets.sample(List.copyOf(applications)));
    }

    private void startView(View.Role role, Path directory) {
        View view = new View(role, environment, directory);
        views.put(role, view);
        repeat(
                POLL_INTERVAL,
                () -> view.poll().ifPresent(answer -> shownBy(view).forEach(each -> log.shown(view, each, answer))));
    }

    private void repeat(Duration pause, Runnable task) {
        var unused = samplers.scheduleWithFixedDelay(task, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    View view(View.Role role) {
        return Optional.ofNullable(views.get(role)).orElseThrow();
    }

    KafkaCluster cluster() {
        return environment.cluster;
    }

    TrueOffsets offsets() {
        return offsets;
    }

    Feed feed() {
        return feed;
    }

    List<Facts> applications() {
        return List.copyOf(applications);
    }

    List<Facts> shownBy(View view) {
        return applications.stream().filter(view::shows).toList();
    }

    /** Creates the topics of a group, and begins to feed its inputs. */
    Facts add(String name, List<String> inputs, View.Role gateway) {
        // If a producer's first batch arrives before the log exists, it can be retried out of order for two minutes.
        environment.createTopics(Stream.concat(inputs.stream(), Pipeline.allOutputs(name).stream())
                .map(topic -> new NewTopic(topic, TrueOffsets.PARTITIONS, (short) 1)
                        .configs(
                                topic.startsWith("out.")
                                        ? Map.of("max.message.bytes", "" + Pipeline.MAX_MESSAGE_BYTES)
                                        : Map.of()))
                .toList());
        Facts facts = new Facts(name, inputs, gateway);
        applications.add(facts);
        feed.add(inputs);
        return facts;
    }

    /** Adds a Streams application that does not run yet. */
    Instances add(String name, View.Role gateway) {
        return closedAtEnd(new Instances(
                add(name, List.of(Pipeline.input(name)), gateway),
                view(gateway).process().bootstrap(),
                offsets));
    }

    <T extends AutoCloseable> T closedAtEnd(T client) {
        clients.add(client);
        return client;
    }

    /** Plays stories at the same time. One that fails is a mismatch, and the others go on. */
    void sideBySide(List<Story> all) throws InterruptedException {
        List<Future<?>> results = new ArrayList<>();
        all.forEach(story -> results.add(stories.submit(() -> {
            story.play();
            return story;
        })));
        for (Future<?> result : results) {
            try {
                result.get();
            } catch (ExecutionException e) {
                e.printStackTrace(System.out);
                log.mismatch(Instant.now(), "the script", String.valueOf(e.getCause()), "a story has ended early");
            }
        }
    }

    /** Waits until each view of the applications has made each claim, or the time is up. Call it right after a step. */
    void expect(String step, List<Facts> subjects, List<Claim> claims) throws InterruptedException {
        log.print(step);
        Instant start = Instant.now();
        List<Story> waits = new ArrayList<>();
        for (View view : views.values()) {
            for (Facts facts : subjects.stream().filter(view::shows).toList()) {
                waits.add(() -> expect(step, view, facts, start, claims));
            }
        }
        sideBySide(waits);
    }

    private void expect(String step, View view, Facts facts, Instant start, List<Claim> claims)
            throws InterruptedException {
        String subject = DayLog.subject(view, facts);
        List<String> times = new ArrayList<>();
        for (Claim claim : claims) {
            try {
                awaitClaim(claim, view, facts, start);
                times.add(claim.name() + " after "
                        + Duration.between(start, Instant.now()).toSeconds() + " s");
            } catch (AssertionError | RuntimeException e) {
                log.mismatch(Instant.now(), subject, "lacks " + claim.name(), "After \"" + step + "\": " + e);
            }
        }
        log.print("  " + subject + " has " + String.join(", ", times));
    }

    private static void awaitClaim(Claim claim, View view, Facts facts, Instant start) throws InterruptedException {
        while (true) {
            boolean isLastAttempt = Instant.now().isAfter(start.plus(PATIENCE));
            try {
                claim.check().verify(view, facts, start);
                return;
            } catch (AssertionError e) {
                if (isLastAttempt) {
                    throw e;
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /**
     * Holds all answers of the day against the {@link Laws}, and returns all mismatches.
     *
     * @param isWhole whether all stories were played, so that each law must have judged something
     */
    List<String> mismatches(boolean isWhole) {
        log.print("Checking "
                + views.values().stream()
                        .mapToInt(view -> view.answers().size())
                        .sum() + " answers");
        Judgments all = new Judgments("the day", log);
        for (View view : views.values()) {
            for (Facts facts : shownBy(view)) {
                Judgments judgments = new Judgments(DayLog.subject(view, facts), log);
                new Laws(view, facts, offsets, judgments).check();
                judgments.require(isWhole ? Law.forEachViewOf(facts) : Set.of());
                all.addAll(judgments);
            }
        }
        all.require(isWhole ? EnumSet.allOf(Law.class) : Set.of());
        log.print("The laws have judged " + all);
        return log.mismatches();
    }

    void end() throws InterruptedException {
        samplers.shutdownNow();
        try {
            feed.close();
            sideBySide(clients.stream().<Story>map(client -> client::close).toList());
        } finally {
            sideBySide(views.values().stream()
                    .<Story>map(view -> view::saveAnswers)
                    .toList());
            stories.shutdownNow();
            environment.close();
        }
    }
}
