package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.replay.Excuse.Gap;
import java.util.List;
import java.util.stream.Stream;

/** The plans that every run plays, in addition to its rounds. */
final class KnownPlans {

    /** Each of these has found a fault. */
    private static final List<String> HARD = List.of(
            "batches-too-large:29549", // a proxy that may not ask only sees a batch at the next fetch
            "batches-too-large:59549", // a gateway restarts while the backlog still grows
            "batches-too-large:89549", // a gateway without a store restarts between two batches
            "blocked-processor:374", // a restarted proxy has not seen the last commit
            "brokers-down:939", // the brokers return just after a restart, and the proxy may not ask
            "closed-a:270", // a restarted proxy may not ask about a stopped application
            "commits-5min:66830", // a restart when only a wait is known that a rebalance has cut short
            "commits-5min:76830", // a restart when the real interval was seen once
            "crashes-with-progress:997", // another gateway still lists the crashed members
            "delay-10min:65385", // restarts before the first record is due
            "delay-sparse:38730", // crashes before a regular checkpoint has the rhythm
            "delay-sparse:68730", // restarts while the only records wait
            "global-probed:157", // a restarted proxy only knows the global table of an instance
            "global-table:84180", // a new gateway has never heard the paused one that carries a restore
            "hang-falls-silent:725", // a gateway starts between the last commit and the last heartbeat
            "hang-leaves-a:30027", // the member leaves before a new gateway has asked for its offsets
            "idle-lost-coordinator:556", // a gateway has seen neither a member's fetches nor its lookups
            "job-returns:774", // a restarted proxy that may not ask exports the partitions of a job
            "job-returns:65747", // a paused viewer misses a whole run
            "job-stays-away:24817", // a stop that is no longer confirmed outlasts its declared limit
            "js-slow-handler:71970", // a client returns through gateways that do not know it
            "killed-in-outage:434", // no client shows a new gateway that the brokers are back
            "large-record-b:144", // one partition advances, and another has not since the proxy started
            "listener-ends:83281", // a gateway sees the rebalance before it hears that the listener has left
            "long-rolling-restart:584", // a new gateway has not seen the members that wait for a rebalance
            "long-rolling-restart:867", // the same for a viewer, when the old member's session ends
            "long-transaction-timeout:167", // a restart, when no member has ever joined
            "long-transaction-timeout:664", // only its problems are left of an application
            "lost-cluster:966", // a gateway starts during an outage
            "lost-coordinator:27495", // the only proxy that sees the outage restarts
            "missing-input-a:20439", // a pause while a restored problem is ending
            "missing-input-b:272", // a loop ends and returns shortly before the recovery
            "open-transaction:877", // the transaction was open before the proxy started
            "ordinary-transactional:817", // the commit after a timeout passes another gateway
            "oversized-result:436", // a paused gateway holds back the end of a changelog
            "paused-streams:190", // a short pause of the sidecar looks like a slow broker
            "paused-streams:66884", // a new gateway sees fetches, and only commits of the same offset
            "poison-restarts-b:171", // a new sidecar has not heard the others yet
            "poison-threads-a:887", // the next thread joins through another gateway
            "poison-threads-b:60313", // a restart loses every other run of a loop
            "reset-tool:880", // a restart near the reset
            "restore-2.8:708", // a sidecar restarts during a restore
            "restore-4.4:703", // the member got its tasks during a pause
            "rollbacks:1", // a new gateway may not ask whether the group commits
            "rollbacks:14", // a new sidecar has seen no commit of the producer
            "rollbacks:182", // a gateway carries only the producer
            "seeks-back:716", // a restarted proxy has not seen the lag grow
            "trailing-markers:50584", // another gateway takes over a partition whose offset stands
            "static-member-crashes:389"); // all that waited during a pause has the same time

    private static final List<Excuse> EXCUSES = List.of(
            new Excuse(
                    Seed.parse("js-throws:47889"),
                    Gap.ENDED_BY_RESTART,
                    "The sidecar crashes 23 s after naming the loop, and is unknown until it has seen it again."),
            new Excuse(
                    Seed.parse("hang-falls-silent:22997"),
                    Gap.NO_ANSWER,
                    "The member falls silent before the new proxy has learned of it."),
            new Excuse(
                    Seed.parse("rdkafka-hangs:949"),
                    Gap.NO_ANSWER,
                    "The member leaves before the new proxy has learned of it, so only the brokers' list has the group."),
            new Excuse(
                    Seed.parse("poison-with-sidecar:320"),
                    Gap.NAMED_TWICE,
                    "The viewer is unknown for one diagnosis between the loop and the stop that it ends in."),
            new Excuse(
                    Seed.parse("static-member-killed:81425"),
                    Gap.NOT_EXPORTED,
                    "Without a store, the new proxy does not know that the silent member was its own."),
            new Excuse(
                    Seed.parse("timeout-episodes:39588"),
                    Gap.NOT_NAMED,
                    "The episode is over before the paused proxy reports problems again."));

    private KnownPlans() {}

    static Stream<Seed> seeds() {
        return Stream.concat(HARD.stream().map(Seed::parse), EXCUSES.stream().map(Excuse::seed));
    }

    static List<Excuse> excusesOf(Seed seed) {
        return EXCUSES.stream().filter(excuse -> excuse.seed().equals(seed)).toList();
    }
}
