package dev.topoxy.filters.description.store.kafka.batch;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.slf4j.LoggerFactory;

/**
 * What a {@link BoundedConsumer} returns for a record that it has skipped. The substitute has the record's offset, its
 * key if that could be read, an empty value, and a header with the reason.
 *
 * @param key the key of the skipped record; empty if it has none, or if it cannot be read
 */
public record UnreadableRecord(String topic, int partition, long offset, Optional<String> key, String reason) {

    static final String HEADER = "unreadable";

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(UnreadableRecord.class), Duration.ofDays(1), 100);

    /** Returns empty for a record that was read normally. */
    public static Optional<UnreadableRecord> of(ConsumerRecord<String, ?> record) {
        return Optional.ofNullable(record.headers().lastHeader(HEADER))
                .map(Header::value)
                .map(reason -> new UnreadableRecord(
                        record.topic(),
                        record.partition(),
                        record.offset(),
                        Optional.ofNullable(record.key()),
                        new String(reason, StandardCharsets.UTF_8)));
    }

    /** Returns whether a record is a substitute, in a topic whose own records may have a header of the same name. */
    public static boolean isSubstitute(ConsumerRecord<?, ?> record) {
        return record.serializedValueSize() == 0 && record.headers().lastHeader(HEADER) != null;
    }

    /** Logs a warning, unless this record has been named recently. */
    public void warn() {
        log.warn(
                topic + "-" + partition + "@" + offset,
                "Skipped {} of topic {}. Other records are not affected. Let only proxies write to the topic.",
                describe(),
                topic);
    }

    /** Returns the position, the key and the reason as text. */
    public String describe() {
        return "offset " + offset + " in partition " + partition + " ("
                + key.map(text -> "key " + LogText.quoted(text) + ", ").orElse("") + LogText.escapeName(reason) + ")";
    }
}
