package dev.topoxy.it.overload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.attack.Attack;
import dev.topoxy.testkit.attack.Attacks;
import dev.topoxy.testkit.attack.Siege;
import dev.topoxy.testkit.attack.Target;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Short attacks on the distribution with a heap of 64 MB. They are too short to compare latencies; {@code Soak} does. */
class HostileClientsIT {

    private static final Duration QUIET = Duration.ofSeconds(5);

    /** Outcomes that give a client no reason, or do not tell it that it can retry. */
    private static final Set<String> UNCLEAR =
            Set.of(Errors.UNKNOWN_SERVER_ERROR.name(), "description failed", "HTTP 500");

    /** Lets attacks fill the shares as fast as they can. With a long interval, their metrics do not expire. */
    private static final String UNTHROTTLED = """
            telemetry: {interval.ms: 3600000}
        limits: {gc.pause.ms.per.minute: 0}
        """;

    private static final KafkaCluster cluster = Siege.startCluster();

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    private static Siege siege(String name, String settings) {
        return new Siege(cluster, name, ProxyProcess.SMALL_HEAP, settings, QUIET, false);
    }

    @Test
    void hostile_clients_cannot_stop_the_proxy_or_block_normal_clients() throws Exception {
        siege("hostile", "").run(Attack.all(), Duration.ofSeconds(30));
    }

    /** Large requests wait for memory, and all other requests are rejected with a retriable error. */
    @Test
    void full_heap_shares_cause_retriable_errors_and_are_released_afterwards() throws Exception {
        Map<String, Attack> attackByShare = new LinkedHashMap<>();
        attackByShare.put("admin", Attack.named("slow-admin-requests"));
        attackByShare.put("store", Attack.named("large-descriptions"));
        attackByShare.put("telemetry", Attack.named("many-metrics"));
        attackByShare.put("groups", Attack.named("long-names"));
        attackByShare.put("coordinator", Attack.named("long-names"));
        attackByShare.put("requests", Attack.named("costly-requests"));
        attackByShare.put("connections", Attack.named("silent-connections"));
        // No client can notice that one of these shares is full.
        assertThat(Siege.shares())
                .filteredOn(share -> !attackByShare.containsKey(share))
                .containsExactly("observers", "backlog", "verdicts");

        siege("full-shares", UNTHROTTLED).run(target -> {
            Attacks attacks = new Attacks(target);
            // These come first, because they need room in the store for the descriptions that they read.
            List<Attack> readers = List.of(Attack.named("drawings"), Attack.named("describe-all"));
            readers.forEach(attacks::run);
            attackByShare.forEach((share, attack) -> Awaitility.await("the heap share " + share + " is full")
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> {
                        attacks.run(attack);
                        return timesFull(target, share) > 0;
                    }));

            Map<String, Double> before = new HashMap<>();
            for (String share : attackByShare.keySet()) {
                before.put(share, timesFull(target, share));
            }
            List<Attack> together = new ArrayList<>(attackByShare.values());
            together.addAll(readers);
            Awaitility.await("all shares are full again while all attacks run together")
                    .atMost(Duration.ofMinutes(4))
                    .untilAsserted(() -> {
                        attacks.run(together, together.size(), () -> true);
                        for (Map.Entry<String, Double> earlier : before.entrySet()) {
                            assertThat(timesFull(target, earlier.getKey()))
                                    .as(earlier.getKey())
                                    .isGreaterThan(earlier.getValue());
                        }
                    });
            assertThat(attacks.outcomes())
                    .allSatisfy((attack, outcomes) -> assertThat(outcomes.counts())
                            .as(attack)
                            .doesNotContainKeys(UNCLEAR.toArray(String[]::new)));
        });
    }

    private static double timesFull(Target target, String share) throws Exception {
        Scrape metrics = Scrape.of(target.admin());
        return share.equals("requests")
                ? metrics.sum("topoxy_decode_delayed_total")
                : Siege.ofShare(metrics, "topoxy_heap_share_rejections_total", share);
    }
}
