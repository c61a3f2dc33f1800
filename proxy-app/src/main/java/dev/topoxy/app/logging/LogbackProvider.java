package dev.topoxy.app.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.CoreConstants;
import org.slf4j.LoggerFactory;

/**
 * Connects SLF4J to Logback without searching the class path for a provider and a configuration, which would delay the
 * start. Uses {@link LogbackConfigurator}, or Logback's usual initialization if
 * {@code -Dlogback.configurationFile} is set.
 */
public final class LogbackProvider extends LogbackServiceProvider {

    /**
     * Initializes SLF4J with this provider. Must be called before other threads start, because SLF4J returns substitute
     * loggers to threads that request a logger during initialization.
     */
    public static void use() {
        System.setProperty("slf4j.provider", LogbackProvider.class.getName());
        // Suppresses the message on stderr that a provider was set explicitly.
        System.setProperty("slf4j.internal.verbosity", "WARN");
        LoggerFactory.getILoggerFactory();
    }

    @Override
    public void initialize() {
        LoggerContext context = (LoggerContext) getLoggerFactory();
        context.setName(CoreConstants.DEFAULT_CONTEXT_NAME);
        context.setMDCAdapter(getMDCAdapter());
        if (new LogbackConfigurator().configure(context) == ExecutionStatus.INVOKE_NEXT_IF_ANY) {
            super.initialize();
        } else {
            context.start();
        }
    }
}
