package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.NoResponseException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Remembers this proxy's own queries about one group: when the brokers were last asked, how quickly they answered, whether
 * they reported members, and which queries were denied or have failed. A denied or failed query is only repeated after a
 * pause. A query without a response needs none, because the {@code Quarantine} decides when the brokers are asked. Not
 * thread-safe.
 */
final class QueryHistory {
    /** The pause after a denied query. It is long, because brokers log each request that they deny. */
    private static final long AFTER_DENIAL_MS = 300_000;

    private static final long AFTER_ERROR_MS = 15_000;

    /** The time between two queries for the numbers of partitions. */
    private static final long BETWEEN_SIZES_MS = 20_000;

    /** The key that is used instead of a topic name for queries about the group itself. No topic has this name. */
    static final String GROUP = "";

    private record Refusal(String reason, long failedAt, long retryAt) {}

    /** The failed queries by topic. An entry is removed by the first round that may repeat its query and does not fail. */
    private final Map<String, Refusal> refusals = new TreeMap<>();

    private long askedAt = ClockReading.NEVER;
    private QueryRound.Pace pace = QueryRound.Pace.QUICK;
    private boolean listed;
    private boolean hadMembers;
    private long membersKnownAt = ClockReading.NEVER;
    private long sizesDueAt = Long.MIN_VALUE;

    long askedAt() {
        return askedAt;
    }

    QueryRound.Pace pace() {
        return pace;
    }

    /** Records the start of a round of queries. */
    void asked(long now) {
        askedAt = now;
    }

    /** Records the end of the round, and forgets the earlier failures whose pause was over at its start. */
    void roundEnded(QueryRound.Pace found) {
        pace = found;
        refusals.values().removeIf(each -> askedAt > each.failedAt && askedAt >= each.retryAt);
    }

    /** Returns whether the brokers have been asked for all committed offsets of the group. */
    boolean isListed() {
        return listed;
    }

    void markListed() {
        listed = true;
    }

    void brokerHasMembers(boolean any, long now) {
        hadMembers = any;
        membersKnownAt = now;
    }

    Optional<ObservedOffsets.Members> members(ClockReading now) {
        return now.toOptional(membersKnownAt).map(time -> new ObservedOffsets.Members(hadMembers, time));
    }

    /** Returns whether enough time has passed since the brokers failed to answer for a topic, or for {@link #GROUP}. */
    boolean mayAsk(String topic, long now) {
        Refusal last = refusals.get(topic);
        return last == null || now >= last.retryAt;
    }

    boolean mayAskForSizes(long now) {
        return now >= sizesDueAt;
    }

    /** Records a query for the numbers of partitions. Its failure leaves the lag known, so it is no {@link #refusal}. */
    void askedForSizes(boolean wasDenied, long now) {
        sizesDueAt = now + (wasDenied ? AFTER_DENIAL_MS : BETWEEN_SIZES_MS);
    }

    /** Returns whether a query has just failed, or the pause after it is still running. */
    boolean isWaiting(long now) {
        return refusals.values().stream()
                .anyMatch(each -> now < Math.max(each.retryAt, each.failedAt + AFTER_ERROR_MS));
    }

    void failed(String topic, Throwable error, long now) {
        if (error instanceof NoResponseException timeout) {
            refusals.put(topic, new Refusal(timeout.reason(), now, now));
            return;
        }
        String subject = topic.equals(GROUP) ? "the group" : "the topic " + topic;
        boolean isDenied = error instanceof AuthorizationException;
        String reason = isDenied
                ? "Topoxy may not ask the brokers. Allow its user to DESCRIBE " + subject + "."
                : "The brokers do not answer for " + subject + ": "
                        + error.getClass().getSimpleName() + ".";
        refusals.put(topic, new Refusal(reason, now, now + (isDenied ? AFTER_DENIAL_MS : AFTER_ERROR_MS)));
    }

    Optional<String> refusal() {
        return refusals.values().stream().map(Refusal::reason).findFirst();
    }
}
