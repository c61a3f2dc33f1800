package dev.topoxy.monitor.observe.query;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The read-only requests that Topoxy itself sends to the brokers, to learn offsets, group states and open transactions
 * that the relayed traffic does not show. Each call asks about a batch of groups or partitions, and blocks for a few
 * seconds at most. While the brokers cannot be asked, the results are {@link Answers#notAsked()}, or empty.
 */
public interface BrokerQueries {

    /** Limits a query whose response has everything about each group, such as its members or all its offsets. */
    int GROUPS_PER_REQUEST = 50;

    /** The offsets of a partition that can be asked for. */
    enum Bound {
        START,
        LAST_STABLE,
        END
    }

    /**
     * The result of a batch: a value for each key that was answered, and an error for each key that failed.
     *
     * @param late the keys whose result has taken {@link ResponseTimes#SLOW} or longer
     */
    record Answers<K, V>(Map<K, V> values, Map<K, Throwable> errors, Set<K> late) {

        public Answers(Map<K, V> values, Map<K, Throwable> errors) {
            this(values, errors, Set.of());
        }

        /** Returns the result of a query that was not sent, because the brokers cannot be asked or it has no keys. */
        public static <K, V> Answers<K, V> notAsked() {
            return new Answers<>(Map.of(), Map.of());
        }

        /** Returns whether the query was sent. If it was, each of its keys has a value or an error. */
        public boolean wasAsked() {
            return !values.isEmpty() || !errors.isEmpty();
        }

        /** Returns the keys for which the brokers have not responded in time. */
        public Set<K> timedOut() {
            return errors.keySet().stream()
                    .filter(key -> errors.get(key) instanceof TimeoutException)
                    .collect(Collectors.toSet());
        }

        /** Returns whether the broker of a key has responded late, or not at all. */
        public boolean wasSlow(K key) {
            return late.contains(key) || errors.get(key) instanceof TimeoutException;
        }

        /** Returns the answer to a question about the whole cluster, which has only one. */
        public Optional<V> ofCluster() {
            return values.values().stream().findAny();
        }
    }

    /** The offset and the timestamp of a record. */
    record Stamp(long offset, Instant time) {}

    /**
     * How far a share group has got in a partition.
     *
     * @param start all records before this offset are done
     * @param lag the number of records from {@code start} on that are not done yet
     */
    record ShareOffset(long start, long lag) {}

    /** Returns why the brokers cannot be asked now, and how to change that. Does not block. */
    Optional<String> whyUnavailable();

    /**
     * Returns the committed offsets of groups. A partition that Topoxy may not describe is missing. Needs DESCRIBE on
     * the groups and topics.
     *
     * @param partitions the partitions by group; an empty set stands for all that have an offset
     */
    Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions);

    /** Like {@link #commits}, for share groups. Brokers before 4.2 do not tell the lag, so their answers are empty. */
    Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions);

    /** Returns one bound of each partition. Needs DESCRIBE on the topics. */
    Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound);

    /**
     * Returns, for each partition, the offset and timestamp of the first record at or after the given time. Does not
     * read the record. Needs DESCRIBE on the topics.
     */
    Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times);

    /**
     * Returns the groups that have no members left, as an answer {@linkplain Answers#ofCluster about the cluster}. If
     * only some brokers respond, the answer has their groups and also an error. Only lists the groups that Topoxy may
     * describe.
     */
    Answers<String, Set<String>> emptyGroups();

    /** Returns whether groups have members. A group that does not exist has none. Needs DESCRIBE on the groups. */
    Answers<String, Boolean> haveMembers(Set<String> groups);

    /**
     * Returns the changelog and repartition topics of groups with the streams protocol, with the settings that their
     * members have asked for. Needs DESCRIBE on the groups and their topics.
     */
    Answers<String, RequestedTopics> requestedTopics(Set<String> groups);

    /**
     * Returns the transactional ids of the open transactions that start at the given offsets, as far as Topoxy may know
     * them. Needs READ on the topics, and DESCRIBE on the transactional ids.
     */
    Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets);

    /**
     * Returns the node ids of the brokers that the cluster lists, or an empty set if there is no answer. Needs no ACL.
     */
    Set<Integer> runningBrokers();

    /** Returns the queries about the settings and sizes of topics, which use the same connection. */
    TopicQueries topics();

    /** Returns these queries with another timeout for those that go to the leaders or coordinators of their keys. */
    BrokerQueries within(Duration timeout);

    /** Returns the same queries over a second set of connections, where a query that hangs holds up none of these. */
    BrokerQueries separately();

    /** Returns the queries for work that must not delay the lag. Call this method for each query. Does not block. */
    default BrokerQueries forBackground() {
        return this;
    }

    /** Returns how long the brokers have recently taken to respond, on all connections. */
    ResponseTimes responseTimes();

    /** Returns the budget to which these queries are charged. */
    QueryBudget budget();

    /** Learns from a relayed client how the brokers expect to be reached. Does not block. */
    void sawClient(SecurityProtocol protocol);

    /** Returns whether a connection is open, so that {@link #disconnectIfIdle} has to be called. Does not block. */
    boolean isConnected();

    /** Closes a connection that has not been used for a while. */
    void disconnectIfIdle();
}
