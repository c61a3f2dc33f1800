package dev.topoxy.monitor.judge.diagnosis;

import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.ACCESS_DENIED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.BROKER_UNAVAILABLE;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.FENCED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.LOGIN_FAILED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.OPEN_TRANSACTION;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.RECORD_REJECTED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.RECORD_TOO_LARGE;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.REQUEST_REJECTED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.SLOW_PROCESSING;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.THROTTLED;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.TOPIC_MISSING;
import static dev.topoxy.monitor.judge.diagnosis.Problem.Kind.TRANSACTION_LOOP;

import dev.topoxy.filters.group.TopologyMismatch;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.traffic.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists what each of Kafka's errors means for an application, with a title and advice for the user. Errors are
 * identified by their names in Kafka's protocol guide, and not by an enum, because another proxy may report errors that
 * this proxy's kafka-clients library does not know. The texts contain placeholders in braces, which {@link ErrorText}
 * fills in.
 */
public final class ErrorCatalog {
    /** When an error becomes a problem. */
    public enum Pattern {
        /** Clients give up at once. */
        FATAL,
        /** Clients retry, so the error is harmless unless it lasts. */
        LASTING,
        /** Clients recover by starting over, so the error is harmless unless it keeps coming back. */
        REPEATED
    }

    /**
     * The meaning of one error.
     *
     * @param timeout how long the operation may fail without a success; not used for a repeated error
     */
    public record Entry(
            Pattern pattern,
            DiagnosisTimeouts timeout,
            Problem.Kind kind,
            String title,
            String advice,
            Optional<Caution> caution) {}

    private static final Map<String, Entry> ENTRIES = new HashMap<>();

    private static final Entry HIDDEN_STATUS = new Entry(
            Pattern.FATAL,
            DiagnosisTimeouts.ATTEMPT,
            Problem.Kind.INSTANCE_FAILED,
            "A stream thread has died of an unexplained error from the coordinator",
            "Check that all inputs exist, and that none has got more partitions. With the streams protocol and"
                    + " `application.server`, brokers return this error for both (KAFKA-21486). Otherwise look for the"
                    + " exception in the brokers' logs.",
            Optional.empty());

    static {
        access();
        records();
        topics();
        groups();
        transactions();
        brokers();
    }

    private ErrorCatalog() {}

    /**
     * Returns when an error becomes a problem, and how to describe it. Returns empty if the error is never a problem,
     * or is unknown.
     */
    public static Optional<Entry> find(String error) {
        return Optional.ofNullable(ENTRIES.get(error));
    }

    /** Returns the entry for a failure. Both errors that brokers have for a changed topology get the same one. */
    static Optional<Entry> find(Failure failure) {
        if (failure.mayHideStatus()) {
            return Optional.of(HIDDEN_STATUS);
        }
        return find(
                TopologyMismatch.isReportedBy(failure.error(), failure.message())
                        ? "STREAMS_INVALID_TOPOLOGY_EPOCH"
                        : failure.error());
    }

    private static void access() {
        fatal(
                "SASL_AUTHENTICATION_FAILED",
                LOGIN_FAILED,
                "User {login} cannot log in",
                "The credentials, such as those in `sasl.jaas.config`, are wrong or have expired, or the brokers"
                        + " lack this user. The brokers' log says which.");
        fatal(
                "UNSUPPORTED_SASL_MECHANISM ILLEGAL_SASL_STATE",
                LOGIN_FAILED,
                "The brokers do not offer the SASL mechanism",
                "Set `security.protocol` and `sasl.mechanism` to what the brokers' listener expects.");
        fatal(
                "TOPIC_AUTHORIZATION_FAILED",
                ACCESS_DENIED,
                "{User} may not {action} {topic}",
                "Allow the operation {right} on the topic, and restart the application if it has stopped.");
        fatal(
                "GROUP_AUTHORIZATION_FAILED",
                ACCESS_DENIED,
                "{User} may not use group {id}",
                "Allow the operation {groupRight} on the group, and restart the application if it has stopped.");
        fatal(
                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
                ACCESS_DENIED,
                "{User} may not use transactional id {id}",
                "Allow the operation Write on the transactional ids of {application}, and restart the application if it has stopped.");
        fatal(
                "CLUSTER_AUTHORIZATION_FAILED",
                ACCESS_DENIED,
                "{User} lacks a right on the cluster",
                "An idempotent producer needs Write on any topic, or IdempotentWrite on the cluster. Allow one of"
                        + " them.");
    }

    private static void records() {
        fatal(
                "MESSAGE_TOO_LARGE",
                RECORD_TOO_LARGE,
                "A record is too large for {topic}",
                "Raise the topic's `max.message.bytes`, or make the record smaller.");
        fatal(
                "RECORD_LIST_TOO_LARGE",
                RECORD_TOO_LARGE,
                "A batch is larger than a segment of {topic}",
                "Raise the topic's `segment.bytes`, or make the records smaller.");
        fatal(
                "INVALID_RECORD",
                RECORD_REJECTED,
                "A record is invalid for {topic}",
                "Correct the record. If the topic is compacted, it needs a key.");
        fatal(
                "INVALID_TIMESTAMP",
                RECORD_REJECTED,
                "The timestamp of a record is out of range for {topic}",
                "Correct the timestamp, or raise the topic's `message.timestamp.after.max.ms` or"
                        + " `message.timestamp.before.max.ms`.");
        lasting(
                "CORRUPT_MESSAGE",
                DiagnosisTimeouts.TRANSIENT,
                RECORD_REJECTED,
                "A record in {partition} is corrupt",
                "Look for the reason in the log of the partition's leader.");
        fatal(
                "UNSUPPORTED_COMPRESSION_TYPE UNSUPPORTED_FOR_MESSAGE_FORMAT",
                RECORD_REJECTED,
                "The client and {topic} have no record format in common",
                "Change `compression.type`, or upgrade the client or the topic's message format.");
        rejected("INVALID_REQUIRED_ACKS", "The brokers reject the producer's acks", "Set `acks` to `all`.");
        rejected(
                "INVALID_FETCH_SIZE",
                "The brokers reject the fetch size for {topic}",
                "Correct `fetch.max.bytes` and `max.partition.fetch.bytes`.");
    }

    private static void topics() {
        lasting(
                "UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID",
                DiagnosisTimeouts.TRANSIENT,
                TOPIC_MISSING,
                "{Topic} does not exist",
                "Create it or correct its name, and restart the application if it has stopped.");
        rejected(
                "INVALID_TOPIC_EXCEPTION",
                "The name of {topic} is invalid",
                "Use at most 249 letters, digits, dots, underscores and hyphens, and no name of Kafka's own topics.");
        rejected(
                "INVALID_REPLICATION_FACTOR INVALID_REPLICA_ASSIGNMENT",
                "The replication factor for {topic} does not fit the cluster",
                "Set `replication.factor` to -1 for the brokers' default, or to at most the number of brokers.");
        rejected(
                "INVALID_PARTITIONS",
                "The brokers reject the number of partitions for {topic}",
                "Ask for fewer partitions, or raise the cluster's limit.");
        rejected(
                "INVALID_CONFIG POLICY_VIOLATION",
                "The brokers reject the settings for {topic}",
                "Change `replication.factor` or the `topic.*` settings of the application to what the cluster allows.");
        lasting(
                "THROTTLING_QUOTA_EXCEEDED",
                DiagnosisTimeouts.OUTAGE,
                THROTTLED,
                "A quota delays the creation of {topic}",
                "Raise the quota `controller_mutation_rate` of {user}.");
    }

    private static void groups() {
        rejected(
                "INCONSISTENT_GROUP_PROTOCOL GROUP_ID_NOT_FOUND",
                "Group {id} is in use with another protocol",
                "Look at its members. If they belong to another application, use another id. Otherwise"
                        + " use their `group.protocol` and assignor.");
        rejected("INVALID_GROUP_ID", "The brokers reject the group id", "Correct `application.id` or `group.id`.");
        rejected(
                "INVALID_SESSION_TIMEOUT",
                "The brokers reject the session timeout",
                "Set `session.timeout.ms` between the brokers' `group.min.session.timeout.ms` and"
                        + " `group.max.session.timeout.ms`.");
        rejected(
                "UNSUPPORTED_ASSIGNOR",
                "The brokers do not have the assignor",
                "Set `group.remote.assignor` to one of the brokers' `group.consumer.assignors`.");
        rejected(
                "INVALID_REGULAR_EXPRESSION",
                "The brokers reject the topic pattern",
                "Subscribe with a pattern in RE2/J syntax.");
        rejected("STREAMS_INVALID_TOPOLOGY", "The brokers reject the topology", "Correct what the broker names.");
        rejected(
                "STREAMS_INVALID_TOPOLOGY_EPOCH",
                "Group {id} has another version of the topology",
                "If this is another application, give it its own `application.id`. A new version can only join"
                        + " if Topoxy's `topology.changes` allows it. Topoxy's log says why this one has not.");
        rejected(
                "STREAMS_TOPOLOGY_FENCED",
                "Group {id} has a newer version of the topology",
                "Replace this instance with the version that the others run.");
        rejected(
                "OFFSET_METADATA_TOO_LARGE INVALID_COMMIT_OFFSET_SIZE",
                "A commit is too large",
                "Commit less metadata, or raise the brokers' `offset.metadata.max.bytes`.");
        repeated(
                "INVALID_RECORD_STATE",
                SLOW_PROCESSING,
                "Records of {topic} are acknowledged too late",
                "Their lock had expired, so they are delivered again, until the delivery limit discards them. Lower"
                        + " `max.poll.records`, or raise the group's `share.record.lock.duration.ms`.");
        repeated(
                "SHARE_SESSION_LIMIT_REACHED",
                REQUEST_REJECTED,
                "A broker has too many share consumers",
                "Run fewer of them, or raise the brokers' `group.share.max.share.sessions`.");
        repeated(
                "GROUP_MAX_SIZE_REACHED",
                REQUEST_REJECTED,
                "Group {id} is full",
                "Run fewer threads, or raise the brokers' `group.max.size` or its counterpart for the group's"
                        + " protocol.");
        repeated(
                "FENCED_INSTANCE_ID UNRELEASED_INSTANCE_ID",
                FENCED,
                "Two instances use the same group.instance.id",
                "Give each instance its own `group.instance.id`, such as the name of its pod.");
    }

    private static void transactions() {
        rejected(
                "INVALID_TRANSACTION_TIMEOUT",
                "The transaction timeout is too long",
                "Lower `transaction.timeout.ms`, or raise the brokers' `transaction.max.timeout.ms`.");
        repeated(
                "PRODUCER_FENCED INVALID_PRODUCER_EPOCH",
                FENCED,
                "The producer keeps being fenced",
                "If the brokers log rollbacks of {id} after a timeout, its transactions exceed `transaction.timeout.ms`."
                        + " Otherwise another producer uses that id, as when two instances have copies of one `state.dir`.");
        repeated(
                "INVALID_TXN_STATE TRANSACTION_ABORTABLE INVALID_PRODUCER_ID_MAPPING",
                TRANSACTION_LOOP,
                "The brokers keep rejecting transactions",
                "Look for the first exception in the application's log, and for {id} in the brokers' logs.");
        lasting(
                "UNSTABLE_OFFSET_COMMIT",
                DiagnosisTimeouts.OUTAGE,
                OPEN_TRANSACTION,
                "An open transaction holds the offset of {partition}",
                "It ends after its producer's `transaction.timeout.ms`. If it outlasts that, it hangs. `kafka-transactions.sh find-hanging` lists those that have hung for 15 minutes.");
        lasting(
                "OUT_OF_ORDER_SEQUENCE_NUMBER UNKNOWN_PRODUCER_ID",
                DiagnosisTimeouts.OUTAGE,
                RECORD_REJECTED,
                "The leader of {partition} has lost track of the producer",
                "An unclean leader election or the retention may have removed its writes. Check the leader's log.");
    }

    private static void brokers() {
        lasting(
                "LEADER_NOT_AVAILABLE NOT_LEADER_OR_FOLLOWER BROKER_NOT_AVAILABLE LISTENER_NOT_FOUND"
                        + " FENCED_LEADER_EPOCH UNKNOWN_LEADER_EPOCH OFFSET_NOT_AVAILABLE INCONSISTENT_TOPIC_ID",
                DiagnosisTimeouts.OUTAGE,
                BROKER_UNAVAILABLE,
                "No broker serves {partition}",
                "Check the brokers that hold its replicas.");
        lasting(
                "NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND",
                DiagnosisTimeouts.TRANSIENT,
                BROKER_UNAVAILABLE,
                "Too few replicas of {partition} are in sync",
                "Look for brokers that are down or slow. The topic's replication factor must be at least its"
                        + " `min.insync.replicas`.");
        add(
                "KAFKA_STORAGE_ERROR",
                new Entry(
                        Pattern.LASTING,
                        DiagnosisTimeouts.OUTAGE,
                        BROKER_UNAVAILABLE,
                        "The disk that holds {partition} has failed",
                        "Enlarge or repair the disk of its leader.",
                        Optional.of(Caution.NEW_DISK)));
        lasting(
                "COORDINATOR_NOT_AVAILABLE COORDINATOR_LOAD_IN_PROGRESS NOT_COORDINATOR CONCURRENT_TRANSACTIONS"
                        + " TRANSACTION_COORDINATOR_FENCED",
                DiagnosisTimeouts.OUTAGE,
                BROKER_UNAVAILABLE,
                "No coordinator serves {id}",
                "Check that __consumer_offsets and __transaction_state exist, and have leaders and enough replicas.");
        lasting(
                "REQUEST_TIMED_OUT NETWORK_EXCEPTION NOT_CONTROLLER",
                DiagnosisTimeouts.OUTAGE,
                BROKER_UNAVAILABLE,
                "The brokers cannot complete requests in time",
                "Look for overloaded brokers, slow replicas and a missing controller.");
        repeated(
                "UNKNOWN_SERVER_ERROR PRINCIPAL_DESERIALIZATION_FAILURE",
                BROKER_UNAVAILABLE,
                "A broker fails with an internal error",
                "Look for the exception in the brokers' logs.");
        rejected(
                "UNSUPPORTED_VERSION",
                "The brokers lack a feature that the application needs",
                "Upgrade the brokers or enable the feature, or change `group.protocol`.");
        rejected(
                "INVALID_REQUEST",
                "The brokers reject a request as invalid",
                "Correct what the broker names here or in its log.");
    }

    private static void fatal(String errors, Problem.Kind kind, String title, String advice) {
        add(errors, new Entry(Pattern.FATAL, DiagnosisTimeouts.ATTEMPT, kind, title, advice, Optional.empty()));
    }

    private static void rejected(String errors, String title, String advice) {
        fatal(errors, REQUEST_REJECTED, title, advice);
    }

    private static void lasting(
            String errors, DiagnosisTimeouts timeout, Problem.Kind kind, String title, String advice) {
        add(errors, new Entry(Pattern.LASTING, timeout, kind, title, advice, Optional.empty()));
    }

    private static void repeated(String errors, Problem.Kind kind, String title, String advice) {
        add(errors, new Entry(Pattern.REPEATED, DiagnosisTimeouts.ATTEMPT, kind, title, advice, Optional.empty()));
    }

    private static void add(String errors, Entry entry) {
        Stream.of(errors.split(" ")).forEach(error -> ENTRIES.put(error, entry));
    }
}
