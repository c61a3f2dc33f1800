package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.LoggerFactory;

/**
 * Logs warnings about the requests of individual clients. The log is rate-limited, because clients can trigger these
 * warnings at will. Thread-safe.
 */
final class ClientWarnings {

    private static final int LINES_PER_INTERVAL = 20;
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final RateLimitedLog log;

    ClientWarnings(Class<?> source) {
        log = new RateLimitedLog(LoggerFactory.getLogger(source), INTERVAL, LINES_PER_INTERVAL);
    }

    /** Logs the text with the connection, client id, address and principal of the call. */
    void warn(Call call, Supplier<String> text) {
        String what = text.get();
        String client = client(call);
        log.warn(what + client, "Connection {}: {} ({})", call.connection().id(), what, client);
    }

    private static String client(Call call) {
        AuthorizableRequestContext context = call.context();
        InetAddress address = context.clientAddress();
        return "client " + LogText.quoted(context.clientId()) + " at " + address.getHostAddress() + ", principal "
                + LogText.quoted(context.principal().toString());
    }
}
