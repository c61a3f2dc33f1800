package dev.topoxy.tools.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.attack.Attack;
import dev.topoxy.testkit.attack.Siege;
import dev.topoxy.testkit.attack.Slowdown;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.Workspace;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** The long {@link Siege} of {@code scripts/run soak}. Unlike the tests, it fails if the attacks slow down clients. */
public final class Soak {

    /** The factor by which attacks may raise the median and the 99th percentile of a normal client's latency. */
    private static final int MAX_SLOWDOWN = 2;

    private static final String USAGE = """
        usage: scripts/run soak [--minutes N] [--heap SIZE] [--attacks NAME,...] [--control]

          --minutes   duration of the attacks, 20 by default
          --heap      maximum heap of the proxy, such as 64m, instead of its default
          --attacks   only these attacks instead of all
          --control   lets the same normal clients also use a second proxy, which is not attacked. Their latency shows the
                      effect of the load on the machine and on the broker alone.

        Fails if:

        - the proxy ends, logs an error, or does not release its memory afterwards
        - a record is lost, duplicated or reordered
        - a normal client waits for more than 15 seconds
        - the median or the 99th percentile of a normal client's latency is more than twice as high as in the quiet periods

        Run it on an idle machine, once as it is and once with --heap 64m. Runs of a few minutes have too few samples for a
        reliable 99th percentile. HostileClientsIT is the short version, which does not compare latencies.
        """;

    private static final Options OPTIONS = new Options()
            .addOption(null, "minutes", true, "")
            .addOption(null, "heap", true, "")
            .addOption(null, "attacks", true, "")
            .addOption(null, "control", false, "");

    private final Duration duration;
    private final List<Attack> attacks;
    private final Map<String, String> environment;
    private final boolean withControl;

    private Soak(CommandLine line) {
        String minutes = line.getOptionValue("minutes", "20");
        String heap = line.getOptionValue("heap");
        String names = line.getOptionValue("attacks");
        require(line.getArgList().isEmpty(), "Unexpected arguments: " + line.getArgList());
        require(
                minutes.matches("[1-9]\\d{0,4}"),
                "--minutes is '" + minutes + "', but must be a positive whole number");
        require(
                heap == null || heap.matches("[1-9]\\d*[mMgG]"),
                "--heap is '" + heap + "', but must be a size such as 64m");
        duration = Duration.ofMinutes(Integer.parseInt(minutes));
        attacks = names == null
                ? Attack.all()
                : Arrays.stream(names.split(",", -1)).map(Attack::named).toList();
        environment = heap == null ? Map.of() : Map.of("TOPOXY_JVM_OPTS", "-Xmx" + heap);
        withControl = line.hasOption("control");
    }

    public static void main(String[] args) {
        if (List.of(args).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        try {
            parse(args).run();
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static Soak parse(String[] args) {
        try {
            return new Soak(new DefaultParser().parse(OPTIONS, args));
        } catch (ParseException | IllegalArgumentException e) {
            System.err.println("soak: " + e.getMessage() + ". See scripts/run soak --help.");
            System.exit(2);
            throw new AssertionError(e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private void run() throws Exception {
        String name = "soak-" + ProcessHandle.current().pid();
        System.out.println("Logs: " + Workspace.target("soak").resolve(name) + "*");
        try (KafkaCluster cluster = Siege.startCluster()) {
            List<Slowdown> slowdowns = new Siege(cluster, name, environment, "", duration.dividedBy(12), withControl)
                    .run(attacks, duration);
            System.out.println("The proxy kept running, and no record was lost or duplicated.");
            slowdowns.forEach(each -> System.out.println("slowdown: " + each));
            assertThat(slowdowns)
                    .as("clients whose latency grew by more than a factor of " + MAX_SLOWDOWN)
                    .filteredOn(each -> !each.isWithin(MAX_SLOWDOWN))
                    .isEmpty();
        }
    }
}
