package dev.topoxy.it.overload;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Captures warnings of Kafka producers in this JVM until it is closed. */
final class ProducerWarnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("org.apache.kafka.clients.producer");
    private final @Nullable Level before = logger.getLevel();

    private ProducerWarnings() {}

    static ProducerWarnings watch() {
        ProducerWarnings warnings = new ProducerWarnings();
        warnings.start();
        warnings.logger.setLevel(Level.WARN);
        warnings.logger.setAdditive(false);
        warnings.logger.addAppender(warnings);
        return warnings;
    }

    @Override
    protected void append(ILoggingEvent event) {
        seen.add(event.getFormattedMessage());
    }

    /**
     * Returns the warnings about gaps between records. Retries of the producer do not count: if a broker rejects the
     * first of several pending batches, for example because it has just become the leader, it also rejects the batches
     * after it.
     */
    List<String> aboutGaps() {
        return seen.stream()
                .filter(ProducerWarnings::isOutOfOrder)
                .filter(line -> !isRetried(line))
                .toList();
    }

    /** Returns the number of batches that were rejected because of an earlier batch, and sent again. */
    long outOfOrderRetries() {
        return seen.stream()
                .filter(line -> isOutOfOrder(line) && isRetried(line))
                .count();
    }

    private static boolean isOutOfOrder(String line) {
        return line.contains("OUT_OF_ORDER_SEQUENCE") || line.contains("OutOfOrderSequence");
    }

    private static boolean isRetried(String line) {
        return line.contains(", retrying (");
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setAdditive(true);
        logger.setLevel(before);
        stop();
    }
}
