package dev.topoxy.testkit.client;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Captures errors that Kafka clients in this JVM log until it is closed. */
public final class ClientErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("org.apache.kafka");

    private ClientErrors() {}

    public static ClientErrors watch() {
        ClientErrors errors = new ClientErrors();
        errors.start();
        errors.logger.addAppender(errors);
        return errors;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            seen.add(event.getLoggerName() + ": " + event.getFormattedMessage());
        }
    }

    public List<String> seen() {
        return List.copyOf(seen);
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        stop();
    }
}
