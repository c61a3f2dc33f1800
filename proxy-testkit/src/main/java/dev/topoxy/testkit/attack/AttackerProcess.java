package dev.topoxy.testkit.attack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.ParentWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs attacks in a separate JVM with a low priority, as if the attackers had another machine. In the JVM of the test,
 * their garbage collections would pause the clients whose latency is measured.
 */
public final class AttackerProcess {

    private static final int CONCURRENT_ATTACKS = 2;

    /** Extra time for the attacks that have not run yet when the duration is over. */
    private static final Duration OVERTIME = Duration.ofMinutes(10);

    private AttackerProcess() {}

    /** Runs each attack at least once, and repeats them for the given duration. Prints their outcomes. */
    public static void run(Target target, List<Attack> attacks, Duration duration, Path log) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> command = new ArrayList<>(List.of("nice", "-n", "15", java.toString()));
        command.addAll(List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), AttackerProcess.class.getName()));
        command.addAll(List.of(target.bootstrap(), target.admin(), target.largeTopic(), duration.toString()));
        attacks.forEach(attack -> command.add(attack.name()));

        try (ChildJvm attackers = ChildJvm.startScript("attackers", command, Map.of(), log)) {
            int exitCode = attackers.exitCode(duration.plus(OVERTIME).toSeconds());
            assertThat(exitCode).as(attackers.logTail()).isZero();
        }
        System.out.print(Files.readString(log));
    }

    public static void main(String[] args) {
        ParentWatch.start();
        Target target = new Target(args[0], args[1], args[2]);
        Instant end = Instant.now().plus(Duration.parse(args[3]));
        List<Attack> attacks = List.of(args).subList(4, args.length).stream()
                .map(Attack::named)
                .toList();
        new Attacks(target).run(attacks, CONCURRENT_ATTACKS, () -> Instant.now().isAfter(end));
    }
}
