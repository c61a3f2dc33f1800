package dev.topoxy.monitor.model.topic;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tells all views which topics the brokers do not have. Descriptions, histories and recorded traffic outlast the topics
 * that they name. The brokers are only asked while somebody looks. A topic only counts as missing if they have just said so,
 * and not if they do not answer, or if Topoxy may not describe it. Thread-safe.
 */
public final class MissingTopics implements AutoCloseable {

    /** The time after which the brokers are asked about a topic again. An answer is shown for twice as long at most. */
    private static final Duration REFRESH = Duration.ofSeconds(15);

    /** How long a view waits for the brokers. A later answer is kept for the next request. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    private record Answer(boolean isMissing, long nanos) {}

    private final BrokerQueries brokers;
    private final BoundedMap<String, Answer> answers;
    private final TaskQueue queue;
    private final LongSupplier nanoTime;

    /** @param share the memory budget for client metrics and other data that may be lost, of which the answers use a part */
    public MissingTopics(String cluster, BrokerQueries brokers, HeapShare share, TaskRunner runner) {
        this.brokers = brokers;
        nanoTime = runner.clock()::nanoTime;
        answers = new BoundedMap<>(share.part(MonitorHeapParts.MISSING_TOPICS), REFRESH.multipliedBy(2), nanoTime);
        queue = runner.newQueue("topics-" + cluster);
    }

    /** Returns those of the given topics that are known to be missing. Blocks for a second at most. */
    public SortedSet<String> among(Collection<String> topics) {
        Set<String> due = topics.stream()
                .filter(LegalTopicNames::isLegal)
                .filter(topic -> answers.find(topic)
                        .filter(answer -> isYoungerThan(REFRESH, answer))
                        .isEmpty())
                .collect(Collectors.toSet());
        // If a query is still running, the brokers are slow, and further ones would only pile up.
        if (!due.isEmpty() && queue.isIdle()) {
            queue.executeAndWait(() -> ask(due), WAIT);
        }
        return topics.stream()
                .filter(topic -> answers.find(topic)
                        .filter(answer -> answer.isMissing && isYoungerThan(REFRESH.multipliedBy(2), answer))
                        .isPresent())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isYoungerThan(Duration age, Answer answer) {
        return nanoTime.getAsLong() - answer.nanos < age.toNanos();
    }

    private void ask(Set<String> topics) {
        Map<String, Integer> counts = brokers.topics().knownPartitionCounts(topics);
        topics.forEach(topic -> record(topic, counts.getOrDefault(topic, 1) == 0));
    }

    /** Takes over what the brokers have just said in answer to another query, so that the views agree with it. */
    public void record(String topic, boolean isMissing) {
        answers.put(topic, new Answer(isMissing, nanoTime.getAsLong()));
    }

    @Override
    public void close() {
        queue.close();
        answers.clear();
    }
}
