package dev.topoxy.filters.replay;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of these plans has found a fault that the hundred of {@link SeededReplaysTest} do not. */
@Tag("long")
class RarePlansTest {

    @ParameterizedTest
    @CsvSource({
        "brokers-down, 939", // the brokers return just after a restart, and the proxy may not ask
        "crashes-with-progress, 997", // another gateway still lists the crashed members
        "large-record-b, 144", // one partition advances, and another has not since the proxy started
        "long-rolling-restart, 584", // a new gateway has not seen the members that wait for a rebalance
        "long-rolling-restart, 867", // the same for a viewer, when the old member's session ends
        "long-transaction-timeout, 664", // only its problems are left of an application
        "missing-input-b, 272", // a loop ends and returns shortly before the recovery
        "open-transaction, 877", // the transaction was open before the proxy started
        "ordinary-transactional, 817", // the commit after a timeout passes another gateway
        "paused-streams, 190", // a short pause of the sidecar looks like a slow broker
        "poison-restarts-b, 171", // a new sidecar has not heard the others yet
        "poison-threads-a, 887", // the next thread joins through another gateway
        "restore-4.4, 703", // the member got its tasks during a pause
        "rollbacks, 1", // a new gateway may not ask whether the group commits
        "rollbacks, 14", // a new sidecar has seen no commit of the producer
        "rollbacks, 182", // a gateway carries only the producer
        "static-member-crashes, 389" // all that waited during a pause has the same time
    })
    void the_verdict_stays_right(String recording, long seed) {
        Tape tape = Tape.named(recording);

        Replay.play(tape, Plan.random(tape, seed)).assertRight();
    }
}
