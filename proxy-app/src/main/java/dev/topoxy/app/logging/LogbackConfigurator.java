package dev.topoxy.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.topoxy.app.http.AuditLog;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Configures Logback to log to stdout. Avoids an XML file, because parsing it takes a considerable part of the startup
 * time. Registered as a service; {@code -Dlogback.configurationFile} takes precedence.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class LogbackConfigurator extends ContextAwareBase implements Configurator {
    private static final String LEVEL = "TOPOXY_LOG_LEVEL";
    private static final String FORMAT = "TOPOXY_LOG_FORMAT";
    private static final String TEXT = "text";
    private static final String JSON = "json";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Optional<String> format = variable(FORMAT);
        Layout<ILoggingEvent> layout = layout(format);
        layout.setContext(context);
        layout.start();
        NonBlockingAppender console = new NonBlockingAppender(layout, ConsoleTarget.SystemOut.getStream());
        console.setContext(context);
        console.setName(LogOutput.APPENDER);
        DuplicateFilter duplicates = new DuplicateFilter();
        duplicates.start();
        console.addFilter(duplicates);
        console.start();
        Runtime.getRuntime().addShutdownHook(new Thread(LogOutput::flush, "log-flush"));
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(console);
        Optional<String> level = variable(LEVEL);
        root.setLevel(level(level));
        context.getLogger("org.apache.kafka").setLevel(Level.WARN);
        // Kafka's admin client logs errors that it also returns, for example for a deleted topic. Topoxy reports the
        // returned errors that matter.
        context.getLogger("org.apache.kafka.clients.admin.internals").setLevel(Level.OFF);
        context.getLogger("io.netty").setLevel(Level.INFO);
        context.getLogger(AuditLog.NAME).setLevel(Level.INFO);
        invalidLevel(level).ifPresent(context.getLogger(LogbackConfigurator.class)::warn);
        invalidFormat(format).ifPresent(context.getLogger(LogbackConfigurator.class)::warn);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).map(String::strip).filter(text -> !text.isEmpty());
    }

    /** Returns the JSON layout if the format is {@code json}, otherwise the text layout. */
    static Layout<ILoggingEvent> layout(Optional<String> format) {
        return format.filter(JSON::equalsIgnoreCase).isPresent() ? new JsonLayout() : new TextLayout();
    }

    /** Returns a warning if the format is unknown. */
    static Optional<String> invalidFormat(Optional<String> format) {
        return format.filter(text -> !text.equalsIgnoreCase(JSON) && !text.equalsIgnoreCase(TEXT))
                .map(text -> "Unknown " + FORMAT + " '" + text + "'. Using text. Set it to text or json.");
    }

    /** Returns the level with this name, or INFO if it is missing or unknown. */
    static Level level(Optional<String> name) {
        return Level.toLevel(name.orElse("INFO"), Level.INFO);
    }

    /** Returns a warning if the level is unknown. */
    static Optional<String> invalidLevel(Optional<String> name) {
        return name.filter(text -> Level.toLevel(text, null) == null)
                .map(text -> "Unknown " + LEVEL + " '" + text
                        + "'. Using INFO. Set it to ERROR, WARN, INFO, DEBUG or TRACE.");
    }
}
