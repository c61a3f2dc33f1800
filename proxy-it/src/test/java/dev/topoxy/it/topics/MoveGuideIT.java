package dev.topoxy.it.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.process.Workspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows each case of docs/move.md with the guide's own commands and code, while records flow. The cases run side by side on
 * one broker. {@code -Dtopoxy.moves=REGEX} selects some by their name.
 */
class MoveGuideIT {

    private interface Way {
        void follow(Move move) throws Exception;
    }

    /** The name has a period, which the guide's commands must not take for a wildcard. */
    private record Case(String name, Billing billing, String protocol, Way way) {}

    private static final List<Case> CASES = List.of(
            new Case("tables.classic", Billing.TABLES, "classic", Move::tables),
            new Case("tables.streams", Billing.TABLES, "streams", Move::tables),
            new Case("counts.classic", Billing.COUNTS_AND_SUMS, "classic", Move::countsAndSums),
            new Case("counts.streams", Billing.COUNTS_AND_SUMS, "streams", Move::countsAndSums),
            new Case("windows.classic", Billing.WINDOWS_AND_JOINS, "classic", Move::windowsAndJoins),
            new Case("windows.streams", Billing.WINDOWS_AND_JOINS, "streams", Move::windowsAndJoins),
            new Case("rename.streams", Billing.COUNTS_AND_SUMS, "streams", Move::rename));

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void the_readers_get_each_result_once_and_only_the_old_topics_are_deleted(@TempDir Path directory) {
        Pattern selected = Pattern.compile(System.getProperty("topoxy.moves", ""));
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                .withProperty("auto.create.topics.enable", "false")
                .withProperty("log.index.size.max.bytes", "4096");
        ExecutorService teams = Executors.newCachedThreadPool();
        Map<String, Future<?>> runs = new LinkedHashMap<>();
        try (TestEnvironment environment = new TestEnvironment(KafkaCluster.start(spec))) {
            Coordinators.awaitReady(environment.cluster);
            Proxy gateway = environment
                    .newProxy(KafkaBroker.INTERNAL)
                    .store("memory")
                    .adminSetting("publish: anyone")
                    .start(
                            directory.resolve("gateway.yaml"),
                            Workspace.target("logs").resolve("move-gateway.log"));
            for (Case each : CASES) {
                if (selected.matcher(each.name).find()) {
                    runs.put(each.name, teams.submit(() -> follow(each, environment, gateway, directory)));
                }
            }
            SoftAssertions.assertSoftly(all -> runs.forEach(
                    (name, run) -> all.assertThatCode(run::get).as(name).doesNotThrowAnyException()));
        } finally {
            teams.shutdownNow();
        }
        assertThat(runs).isNotEmpty();
        if (runs.size() == CASES.size()) {
            assertThat(MoveGuide.unusedExamples()).isEmpty();
        }
    }

    private static Case follow(Case each, TestEnvironment environment, Proxy gateway, Path parent) throws Exception {
        Path directory = Files.createDirectory(parent.resolve(each.name));
        try (MovingTeam team = new MovingTeam(environment, gateway, directory, each.billing, each.protocol)) {
            each.way.follow(new Move(team));
        } catch (Exception | AssertionError e) {
            // The report has to wait for the other cases.
            System.out.println(each.name + " has failed: " + e);
            throw e;
        }
        System.out.println(each.name + " has moved");
        return each;
    }
}
