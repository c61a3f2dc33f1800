package dev.topoxy.it.health.day;

import static org.awaitility.Awaitility.await;

import dev.topoxy.it.health.day.Facts.Event;
import dev.topoxy.it.health.day.Facts.Run;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.ParentWatch;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts and stops the instances of a Streams application, and notes that in its {@link Facts}. One instance runs. */
final class Instances implements AutoCloseable {

    /** Long enough for the restart of a proxy on a busy machine. */
    static final Duration SESSION_TIMEOUT = Duration.ofMinutes(1);

    /** Joins within this time of each other are one entry of the timeline. */
    private static final Duration SAME_REBALANCE = Duration.ofSeconds(10);

    private static final String STREAMS = "streams";
    private static final String CLASSIC = "classic";

    /** Kafka Streams can lose a thread in an outage of the brokers. */
    private static final String ALL_BUT_POISON = "(?s)(?!.*" + Pipeline.POISON + ").*";

    private final Facts facts;
    private final String bootstrap;
    private final TrueOffsets offsets;
    private final List<Runnable> cleanups = new ArrayList<>();
    private Optional<StreamsApp> running = Optional.empty();

    /** Runs the first version in a process that can be killed. Arguments: bootstrap servers, id, state directory. */
    static final class Main {

        private Main() {}

        public static void main(String[] args) {
            ParentWatch.start();
            StreamsApp.startWithoutWaiting(
                    setup(args[0], args[1], Pipeline.FIRST).withSetting("state.dir", args[2]));
        }
    }

    Instances(Facts facts, String bootstrap, TrueOffsets offsets) {
        this.facts = facts;
        this.bootstrap = bootstrap;
        this.offsets = offsets;
    }

    Facts facts() {
        return facts;
    }

    private static StreamsApp.Setup setup(String bootstrap, String name, Pipeline code) {
        return StreamsApp.Setup.of(bootstrap, name)
                .withTopology(any -> code.topology(name))
                .withSettings(code.settings())
                .withSettings(Map.of(
                        "commit.interval.ms",
                        "1000",
                        "production.exception.handler",
                        Pipeline.Skipping.class.getName()));
    }

    private StreamsApp start(StreamsApp.Setup setup) {
        StreamsApp instance =
                StreamsApp.startWithoutWaiting(setup.withSetting("client.id", facts.name() + "-" + cleanups.size()));
        cleanups.add(instance::close);
        return instance;
    }

    /** Replaces the running instance, if there is one, as a rolling update does. Returns when the new one commits. */
    void deploy(Pipeline code) {
        deploy(code, STREAMS, Map.of());
    }

    void deployClassic(Pipeline code) {
        deploy(code, CLASSIC, Map.of("session.timeout.ms", "20000"));
    }

    private void deploy(Pipeline code, String protocol, Map<String, String> settings) {
        Optional<Run> before = facts.lastRun();
        before.map(old -> old.start().until().plus(SAME_REBALANCE))
                .ifPresent(time -> await("a rebalance of its own")
                        .until(() -> Instant.now().isAfter(time)));
        Run run = facts.run(code, protocol);
        StreamsApp next = start(setup(bootstrap, facts.name(), code)
                .withSettings(settings)
                .withSetting("group.protocol", protocol)
                .withSetting(StreamsApp.REPLACE_THREAD_AFTER, ALL_BUT_POISON));
        if (before.isPresent()) {
            await("the new instance of " + facts.name()).until(next::hasReportedRunning);
            boolean leaves = before.get().protocol().equals(STREAMS);
            facts.note(new Event(leaves ? "left" : "timed_out", "", leaves, run.start()));
            running.orElseThrow().close();
            awaitEnd("the end of the old instance");
        }
        running = Optional.of(next);
        offsets.awaitProgress(facts);
        run.start().end();
        before.ifPresent(old -> old.period().end());
    }

    /** Starts a version beside the running one, and returns when the review has rejected it. */
    void deployInVain(Pipeline code) {
        try (StreamsApp rejected = start(setup(bootstrap, facts.name(), code))) {
            await("the rejection of " + code).until(() -> rejected.failure().isPresent());
        }
    }

    /** Starts the first version in a process of its own. Returns when it commits. */
    ChildJvm startProcess(Path stateDirectory) {
        Run run = facts.run(Pipeline.FIRST, STREAMS);
        ChildJvm process = ChildJvm.start(new ChildJvm.Command(
                facts.name(),
                System.getProperty("java.class.path"),
                ChildJvm.shortLived("-Xmx128m"),
                Main.class.getName(),
                List.of(bootstrap, facts.name(), stateDirectory.toString()),
                Workspace.target("logs").resolve("day-" + facts.name() + ".log")));
        cleanups.add(process::kill9);
        offsets.awaitProgress(facts);
        run.start().end();
        return process;
    }

    void kill(ChildJvm process) {
        noteCrash();
        process.kill9();
    }

    /** Ends the running instance with a record that it cannot process. */
    void poison(Feed feed) {
        noteCrash();
        feed.send(Pipeline.input(facts.name()), Pipeline.POISON, Pipeline.POISON);
        awaitEnd("the crash");
    }

    private void awaitEnd(String what) {
        StreamsApp instance = running.orElseThrow();
        await(what + " of " + facts.name())
                .until(() -> instance.streams().state().hasCompletedShutdown());
    }

    /** An instance that has failed does not leave its group either. */
    private void noteCrash() {
        facts.begin(Trouble.CRASH);
        facts.note(new Event("timed_out", "", true, Period.lasting(SESSION_TIMEOUT)));
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
    }
}
