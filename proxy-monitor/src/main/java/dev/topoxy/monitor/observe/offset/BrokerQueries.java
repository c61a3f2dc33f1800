package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The read-only requests that Topoxy itself sends to the brokers, to learn offsets, group states and open transactions
 * that the relayed traffic does not show. Each call is one batch, blocks for a few seconds at most, and returns no
 * answers while the brokers cannot be asked.
 */
public interface BrokerQueries {

    /** The offsets of a partition that can be asked for. */
    enum Bound {
        START,
        LAST_STABLE,
        END
    }

    /** The answers to a batch, and the errors of the other questions. */
    record Answers<K, V>(Map<K, V> values, Map<K, Throwable> errors) {

        public static <K, V> Answers<K, V> none() {
            return new Answers<>(Map.of(), Map.of());
        }
    }

    /** The place and the timestamp of a record. */
    record Stamp(long offset, Instant time) {}

    /**
     * How far a share group has got in a partition.
     *
     * @param start all records before this offset are done
     * @param lag the later records that are not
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

    /** Returns the first record in each partition whose timestamp is not before a time, without reading it. Needs DESCRIBE on the topics. */
    Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times);

    /** Returns the groups that all their members have left, or empty without an answer. Only lists those that Topoxy may describe. */
    Optional<Set<String>> emptyGroups();

    /** Returns whether groups have members. Needs DESCRIBE on the groups. */
    Map<String, Boolean> haveMembers(Set<String> groups);

    /**
     * Returns the transactional ids of the open transactions that start at the given offsets, as far as Topoxy may know
     * them. Needs READ on the topics, and DESCRIBE on the transactional ids.
     */
    Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets);

    /** Returns the node ids of the brokers that the cluster lists, or none without an answer. Needs no right. */
    Set<Integer> runningBrokers();

    /** Returns the questions about the settings and sizes of topics, which use the same connection. */
    TopicQueries topics();

    /** Returns the budget to which these queries are charged. */
    QueryBudget budget();

    /** Learns from a relayed client how the brokers expect to be reached. Does not block. */
    void sawClient(SecurityProtocol protocol);

    /** Returns whether a connection is open, so that {@link #disconnectIfIdle} has to be called. Does not block. */
    boolean isConnected();

    /** Closes a connection that has not been used for a while. */
    void disconnectIfIdle();
}
