package dev.topoxy.app.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Turns logging off while a command uses Kafka's clients, so that their messages do not mix with the command's output.
 * Does nothing if the user has set {@code TOPOXY_LOG_LEVEL}.
 */
final class MutedLog {

    private final Map<Logger, Level> levels = new HashMap<>();

    MutedLog(Map<String, String> environment) {
        if (!environment.containsKey("TOPOXY_LOG_LEVEL")) {
            Stream.of("org.apache.kafka", Logger.ROOT_LOGGER_NAME)
                    .map(LoggerFactory::getLogger)
                    .filter(Logger.class::isInstance)
                    .map(Logger.class::cast)
                    .forEach(logger -> levels.put(logger, logger.getEffectiveLevel()));
        }
        levels.keySet().forEach(logger -> logger.setLevel(Level.OFF));
    }

    void restore() {
        levels.forEach(Logger::setLevel);
    }
}
