package dev.topoxy.tools.twins;

import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.topics.CaseGenerator;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import dev.topoxy.testkit.topics.TwinTrial;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Plays a {@link TwinTrial} for each of some seeds, and exits with 0 if their {@link Summary} passes. */
final class Twins {

    /** Spreads the starts of the applications, which cost the most CPU. */
    private static final Duration STAGGER = Duration.ofSeconds(8);

    private Twins() {}

    public static void main(String[] given) throws Exception {
        String[] args = given.length == 0 ? new String[] {"1", "70", "20"} : given;
        if (args.length != 3 || !Stream.of(args).allMatch(number -> number.matches("[1-9]\\d{0,5}"))) {
            System.err.println("usage: scripts/run twins [FIRST_SEED SHAPES SHAPES_AT_ONCE]");
            System.exit(2);
        }
        int first = Integer.parseInt(args[0]);
        ExecutorService pool = Executors.newFixedThreadPool(Integer.parseInt(args[2]));
        List<Outcome> outcomes = new ArrayList<>();
        int unplayed = 0;
        try (TopicChangePlatform platform = new TopicChangePlatform(Cleanup.temporaryDirectory("topoxy-twins-"))) {
            Proxy gateway = platform.startReviewingGateway();
            List<Future<List<Outcome>>> trials = new ArrayList<>();
            for (int seed = first; seed < first + Integer.parseInt(args[1]); seed++) {
                int next = seed;
                trials.add(pool.submit(() -> play(platform, gateway, next)));
                Thread.sleep(STAGGER.toMillis());
            }
            for (Future<List<Outcome>> trial : trials) {
                try {
                    outcomes.addAll(trial.get());
                } catch (ExecutionException e) {
                    unplayed++;
                }
            }
        }
        Summary summary = new Summary(outcomes, unplayed);
        System.out.print(summary.text());
        System.exit(summary.passes() ? 0 : 1);
    }

    private static List<Outcome> play(TopicChangePlatform platform, Proxy gateway, int seed) throws Exception {
        CaseGenerator generator = new CaseGenerator(seed);
        Shape shape = generator.shape();
        List<Outcome> outcomes;
        try {
            outcomes = new TwinTrial(platform, gateway, "seed" + seed, shape).play(generator.changes(shape));
        } catch (ExecutionException e) {
            System.out.println("seed" + seed + " could not be played: " + e.getMessage());
            e.printStackTrace(System.out);
            throw e;
        }
        for (Outcome each : outcomes) {
            System.out.println(each);
            Files.writeString(
                    Workspace.target("twins").resolve(each.application() + ".txt"),
                    String.join(
                            "\n\n",
                            each.toString(),
                            each.ending().transcript(),
                            String.join("\n", each.differences())));
        }
        return outcomes;
    }
}
