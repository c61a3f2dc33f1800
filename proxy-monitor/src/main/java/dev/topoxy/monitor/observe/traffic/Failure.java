package dev.topoxy.monitor.observe.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.Errors;

/**
 * An error that brokers have returned to a client for one operation, once or repeatedly, such as
 * TOPIC_AUTHORIZATION_FAILED for a write to a topic. Names and messages are untrusted text.
 *
 * @param error the name of Kafka's error. For {@link Operation#ASSIGNMENT}, the name of the status in the heartbeat
 *     response or assignment.
 * @param message the broker's explanation, or empty
 * @param source the client that got the error last
 * @param first the start of the current series of these errors. A success ends the series of a retriable error. The
 *     series of any other error continues across successes.
 * @param since time since which the operation has failed without a success
 * @param count the number of errors in the series; errors within the same second count as one
 * @param succeededSince whether the same operation has succeeded after the last error, for the same user and partition
 */
public record Failure(
        Target target,
        String error,
        String message,
        Source source,
        Instant first,
        Instant since,
        Instant last,
        long count,
        boolean succeededSince) {

    /** A longer pause between two errors ends a series. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private static final int MAX_TEXT_LENGTH = 500;

    public Failure {
        message = shortened(message);
    }

    /**
     * What a client has tried to do.
     *
     * @param topic empty if the error is not about a topic
     * @param partition the failing partition. If several partitions fail, this is the partition that failed first.
     * @param id the group id or transactional id in the request, or empty
     * @param isOneRecord whether a write that was too large is known to have had only one record. A producer cannot
     *     split such a batch.
     */
    public record Target(Operation operation, String topic, OptionalInt partition, String id, boolean isOneRecord) {
        public Target {
            topic = shortened(topic);
            id = shortened(id);
        }

        public Target(Operation operation, String topic, OptionalInt partition, String id) {
            this(operation, topic, partition, id, false);
        }

        public static Target of(Operation operation, String id) {
            return new Target(operation, "", OptionalInt.empty(), id);
        }

        Target inTopic(String name) {
            return new Target(operation, name, partition, id, isOneRecord);
        }
    }

    /**
     * A client.
     *
     * @param user the name with which the client has logged in, or has tried to log in
     * @param instance the name of the client's process, with the address if replicas may share that name
     */
    public record Source(ClientRole role, String user, String instance, String address) {
        public Source {
            user = shortened(user);
        }
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
    }

    /** Returns a failure that has happened once. */
    public static Failure of(Target target, String error, String message, Source source, Instant time) {
        return new Failure(target, error, message, source, time, time, time, 1, false);
    }

    public Operation operation() {
        return target.operation;
    }

    public String topic() {
        return target.topic;
    }

    /**
     * Returns whether a broker has refused to describe a topic to a client that is not part of Kafka Streams. Many
     * libraries go on without the topic and only ask again after minutes, so a pause between such errors does not show
     * that the problem is over.
     */
    public boolean withholdsTopic() {
        return operation() == Operation.DESCRIBE
                && source.role == ClientRole.OTHER
                && target.partition.isEmpty()
                && ErrorCategories.NO_TOPIC.contains(error);
    }

    /**
     * Returns whether the coordinator has failed a stream thread with an internal error, and no member has got in since.
     * For a group with the streams protocol and {@code application.server}, brokers return that error instead of the
     * status that an input is missing or has the wrong number of partitions (KAFKA-21486). The thread dies of it.
     */
    public boolean mayHideStatus() {
        return operation() == Operation.JOIN
                && source.role == ClientRole.CONSUMER
                && error.equals(Errors.UNKNOWN_SERVER_ERROR.name())
                && !succeededSince;
    }

    /** Returns whether a broker has told a stream thread that an input does not exist, and has not returned it since. */
    public boolean lacksInput() {
        return error.equals(Errors.UNKNOWN_TOPIC_OR_PARTITION.name())
                && source.role == ClientRole.CONSUMER
                && !succeededSince;
    }

    /** Returns whether both are the same error for the same operation, topic and user. */
    boolean isLike(Failure other) {
        return operation() == other.operation()
                && error.equals(other.error)
                && topic().equals(other.topic())
                && target.isOneRecord == other.target.isOneRecord
                && source.role == other.source.role
                && source.user.equals(other.source.user)
                && (!operation().namesGroup() || target.id.equals(other.target.id));
    }

    /** Returns this failure, updated with a new occurrence of the same error. */
    Failure then(Failure next) {
        // These errors only end with a success, no matter how long the application takes to restart or to ask again.
        boolean lasts = !succeededSince
                && (operation() == Operation.ASSIGNMENT || operation().precedesMembership() || withholdsTopic());
        if (!lasts && next.last.isAfter(last.plus(MAX_PAUSE))) {
            return next;
        }
        boolean otherPartition = !target.partition.equals(next.target.partition);
        if (otherPartition && !succeededSince && next.last.isBefore(last.plusSeconds(10))) {
            return this;
        }
        if ((succeededSince || otherPartition) && ErrorCategories.isRetriable(this)) {
            return next;
        }
        Instant failingSince = succeededSince || otherPartition ? next.last : since;
        long seconds = next.last.getEpochSecond() == last.getEpochSecond() ? count : count + 1;
        return new Failure(
                next.target,
                error,
                next.messageAfter(this),
                next.source,
                first,
                failingSince,
                next.last,
                seconds,
                false);
    }

    /**
     * Returns this failure's message, or the earlier one if that also has the cause. A broker only says for two
     * heartbeat intervals why it could not create an internal topic. It omits the cause while it tries again.
     */
    private String messageAfter(Failure earlier) {
        boolean omitsCause = !earlier.succeededSince && earlier.message.startsWith(message + "; Creation failed");
        return omitsCause ? earlier.message : message;
    }

    /**
     * Merges what two proxies have seen of the same failure. The argument's last error must not be after this one's.
     */
    Failure withEarlier(Failure earlier) {
        boolean lasts = !earlier.succeededSince && withholdsTopic();
        if ((!lasts && first.isAfter(earlier.last.plus(MAX_PAUSE)))
                || (earlier.succeededSince && ErrorCategories.isRetriable(this))) {
            return this;
        }
        Instant start = first.isBefore(earlier.first) ? first : earlier.first;
        long seconds = last.getEpochSecond() - start.getEpochSecond() + 1;
        Instant failingSince = !earlier.succeededSince && earlier.since.isBefore(since) ? earlier.since : since;
        long total = Math.max(Math.max(count, earlier.count), Math.min(count + earlier.count, seconds));
        return new Failure(
                target, error, messageAfter(earlier), source, start, failingSince, last, total, succeededSince);
    }

    /** Returns this failure with a success that another proxy has seen. */
    Failure succeededAt(Instant time) {
        if (time.isAfter(last)) {
            return succeeded();
        } else if (!time.isAfter(since)) {
            return this;
        }
        Instant start = ErrorCategories.isRetriable(this) ? time : first;
        return new Failure(target, error, message, source, start, time, last, count, succeededSince);
    }

    Failure succeeded() {
        return new Failure(target, error, message, source, first, since, last, count, true);
    }
}
