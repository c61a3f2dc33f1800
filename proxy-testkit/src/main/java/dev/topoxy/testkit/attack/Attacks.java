package dev.topoxy.testkit.attack;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.awaitility.Awaitility;

/** Runs attacks and prints their outcomes. */
public final class Attacks {

    /** Prefix for the ids of all groups that attacks create. */
    static final String GROUP_PREFIX = "attack-";

    private final Target target;
    private final Map<String, Outcomes> outcomes = new ConcurrentSkipListMap<>();
    private final long start = System.nanoTime();

    public Attacks(Target target) {
        this.target = target;
    }

    /** Runs each attack at least once, and repeats them until {@code isDone} returns true. */
    public void run(List<Attack> attacks, int concurrency, BooleanSupplier isDone) {
        Queue<Attack> next = new ConcurrentLinkedQueue<>(attacks);
        Set<Attack> started = ConcurrentHashMap.newKeySet();
        Runnable lane = () -> {
            for (Attack attack = next.poll(); attack != null; attack = next.poll()) {
                if (started.add(attack) || !isDone.getAsBoolean()) {
                    run(attack);
                    next.add(attack);
                }
            }
        };
        ForkJoinPool lanes = new ForkJoinPool(concurrency);
        try {
            CompletableFuture<?>[] running = new CompletableFuture<?>[concurrency];
            for (int i = 0; i < concurrency; i++) {
                running[i] = CompletableFuture.runAsync(lane, lanes);
            }
            CompletableFuture.allOf(running).join();
        } finally {
            lanes.shutdown();
        }
    }

    /** Runs an attack once. */
    public void run(Attack attack) {
        long begin = System.nanoTime();
        Round round = new Round(target);
        try {
            attack.run(round);
        } catch (Exception e) {
            throw new IllegalStateException("The attack " + attack.name() + " failed to run", e);
        } finally {
            outcomes.computeIfAbsent(attack.name(), name -> new Outcomes()).add(round.outcomes());
            System.out.printf(
                    "%5d s  %-22s took %5.1f s: %s%n",
                    TimeUnit.NANOSECONDS.toSeconds(begin - start),
                    attack.name(),
                    (System.nanoTime() - begin) / 1e9,
                    round.outcomes());
        }
    }

    /** Deletes the groups that the attacks have created, through the proxy, once their last members are gone. */
    public static void deleteGroups(Target target) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", target.bootstrap()))) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(2))
                    .ignoreExceptions()
                    .until(() -> {
                        List<String> groups = admin.listGroups().all().get().stream()
                                .map(GroupListing::groupId)
                                .filter(group -> group.startsWith(GROUP_PREFIX))
                                .toList();
                        for (String group : groups) {
                            admin.deleteStreamsGroups(List.of(group)).all().get();
                        }
                        return true;
                    });
        }
    }

    /** Returns the outcomes for the clients of each attack, by the name of the attack. */
    public Map<String, Outcomes> outcomes() {
        return outcomes;
    }
}
