package dev.topoxy.monitor.replay;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Reports the exceptions that the model catches and logs on this thread, which would otherwise only hide facts. */
final class LoggedExceptions extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.topoxy");
    private final String thread = Thread.currentThread().getName();
    private final Consumer<String> listener;

    LoggedExceptions(Consumer<String> listener) {
        this.listener = listener;
        start();
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null && event.getThreadName().equals(thread)) {
            listener.accept(event.getFormattedMessage() + " " + thrown.getClassName() + ": " + thrown.getMessage());
        }
    }

    @Override
    public void close() {
        logger.detachAppender(this);
    }
}
