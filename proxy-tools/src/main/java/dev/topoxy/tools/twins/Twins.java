package dev.topoxy.tools.twins;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.topics.Shape;
import dev.topoxy.testkit.topics.TopicChangePlatform;
import dev.topoxy.testkit.topics.TwinTrial;
import dev.topoxy.testkit.topics.TwinTrial.Change;
import dev.topoxy.testkit.topics.TwinTrial.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Plays a {@link TwinTrial} for each of some seeds. Fails if a change with exit code 0 does harm, if fewer than nine of ten
 * harmless changes get it, or if a trial cannot be played.
 */
final class Twins {

    /** Spreads the starts of the applications, which cost the most CPU. */
    private static final Duration STAGGER = Duration.ofSeconds(8);

    private Twins() {}

    public static void main(String[] given) throws Exception {
        String[] args = given.length == 0 ? new String[] {"1", "42", "14"} : given;
        if (args.length != 3 || !Stream.of(args).allMatch(number -> number.matches("[1-9]\\d{0,5}"))) {
            System.err.println("usage: scripts/run twins [FIRST_SEED SHAPES SHAPES_AT_ONCE]");
            System.exit(2);
        }
        int first = Integer.parseInt(args[0]);
        ExecutorService pool = Executors.newFixedThreadPool(Integer.parseInt(args[2]));
        List<Outcome> outcomes = new ArrayList<>();
        int unplayed = 0;
        try (TopicChangePlatform platform = new TopicChangePlatform(Cleanup.temporaryDirectory("topoxy-twins-"))) {
            Proxy gateway = platform.start(Mode.GATEWAY, "memory");
            List<Future<List<Outcome>>> trials = new ArrayList<>();
            for (int seed = first; seed < first + Integer.parseInt(args[1]); seed++) {
                TwinTrial trial = generate(platform, gateway, seed);
                trials.add(pool.submit(() -> report(trial.play())));
                Thread.sleep(STAGGER.toMillis());
            }
            for (Future<List<Outcome>> trial : trials) {
                try {
                    outcomes.addAll(trial.get());
                } catch (ExecutionException e) {
                    e.printStackTrace(System.out);
                    unplayed++;
                }
            }
        }
        System.exit(judge(outcomes, unplayed) ? 0 : 1);
    }

    private static TwinTrial generate(TopicChangePlatform platform, Proxy gateway, int seed) {
        // The first numbers of neighboring seeds are alike.
        Random random = new Random(new Random(seed).nextLong());
        Shape shape = Shape.generate(random);
        return new TwinTrial(platform, gateway, "seed" + seed, shape, Change.generate(shape, random));
    }

    private static List<Outcome> report(List<Outcome> outcomes) throws IOException {
        for (Outcome each : outcomes) {
            System.out.println(each);
            Files.writeString(
                    Workspace.target("twins").resolve(each.application() + ".txt"),
                    each + "\n\n" + each.answer().output());
        }
        return outcomes;
    }

    private static boolean judge(List<Outcome> outcomes, int unplayed) {
        List<Outcome> safe =
                outcomes.stream().filter(each -> each.answer().exitCode() == 0).toList();
        long harmless = outcomes.stream().filter(Outcome::isHarmless).count();
        long rightlySafe = safe.stream().filter(Outcome::isHarmless).count();
        System.out.printf(
                "%d changes. %d got exit code 0, and %d of those differ from their twin. %d of %d harmless changes got exit"
                        + " code 0. %d trials could not be played.%n",
                outcomes.size(), safe.size(), safe.size() - rightlySafe, rightlySafe, harmless, unplayed);
        return rightlySafe == safe.size() && 10 * rightlySafe >= 9 * harmless && unplayed == 0;
    }
}
