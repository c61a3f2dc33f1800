package dev.topoxy.app.api;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.BadRequestException;
import dev.topoxy.app.http.NotFoundException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** API endpoints that show and change log levels while the proxy runs. */
final class LogApi {

    private static final String BASE = "/api/v1/loggers";
    private static final Pattern CLASS = Pattern.compile("dev\\.topoxy\\.[A-Za-z0-9_.$]{1,200}");
    private static final List<Level> LEVELS = List.of(Level.ERROR, Level.WARN, Level.INFO, Level.DEBUG, Level.TRACE);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private LogApi() {}

    static List<Route> routes() {
        return List.of(
                Route.get(BASE, AccessControl.Access.DATA, (request, arguments) -> all()),
                Route.get(
                        BASE + "/{logger}",
                        AccessControl.Access.DATA,
                        (request, arguments) -> AdminResponse.json(json(logger(arguments.get(0))))),
                Route.put(
                        BASE + "/{logger}",
                        AccessControl.Access.DATA,
                        (request, arguments) -> set(logger(arguments.get(0)), request.body())));
    }

    private static LoggerContext context() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            return context;
        }
        throw new NotFoundException("Log levels are not available, because this process does not use Logback.");
    }

    /**
     * Returns a logger that exists or that a class of this program may create. Rejects other names, because Logback
     * never removes a logger.
     */
    private static Logger logger(String name) {
        Logger existing = context().exists(name);
        if (existing != null) {
            return existing;
        }
        if (!isTopoxyClass(name)) {
            throw new NotFoundException("There is no such logger. Use the name of a package or class, or ROOT.");
        }
        return context().getLogger(name);
    }

    private static boolean isTopoxyClass(String name) {
        return CLASS.matcher(name).matches()
                && LogApi.class.getClassLoader().getResource(name.replace('.', '/') + ".class") != null;
    }

    /** Returns the loggers whose level is set explicitly. */
    private static AdminResponse all() {
        return AdminResponse.json(Json.object()
                .with(
                        "loggers",
                        context().getLoggerList().stream()
                                .filter(logger -> logger.getLevel() != null)
                                .map(LogApi::json)
                                .toList()));
    }

    private static Json.Members json(Logger logger) {
        return Json.object()
                .with("logger", logger.getName())
                .with("level", Optional.ofNullable(logger.getLevel()).map(Level::toString))
                .with("effectiveLevel", logger.getEffectiveLevel().toString());
    }

    private static AdminResponse set(Logger logger, String body) {
        JsonNode level;
        try {
            level = MAPPER.readTree(body).path("level");
        } catch (JsonProcessingException e) {
            throw new BadRequestException("The request body is not valid JSON.");
        }
        boolean inherit = level.isNull() && !logger.getName().equals(org.slf4j.Logger.ROOT_LOGGER_NAME);
        logger.setLevel(
                inherit
                        ? null
                        : LEVELS.stream()
                                .filter(each -> each.toString().equals(level.asText()))
                                .findFirst()
                                .orElseThrow(
                                        () -> new BadRequestException("The body must be {\"level\":\"…\"} with one of "
                                                + LEVELS + ", or null to inherit it.")));
        return AdminResponse.json(json(logger));
    }
}
