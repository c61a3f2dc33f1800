package dev.topoxy.app.http;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.net.InetAddress;
import java.time.Duration;
import java.util.StringJoiner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change made through the admin API with its caller, and logs failed logins. */
public final class AuditLog {

    /** The name of the logger. */
    public static final String NAME = "dev.topoxy.app.http.AuditLog";

    private static final Logger log = LoggerFactory.getLogger(NAME);
    private static final RateLimitedLog refusals = new RateLimitedLog(log, Duration.ofSeconds(10));

    /** Failed logins have their own rate limit, so that callers without a login cannot crowd out the other messages. */
    private static final RateLimitedLog failedLogins = new RateLimitedLog(log, Duration.ofMinutes(1));

    private static final int MAX_BODY_CHARS = 100;

    private AuditLog() {}

    /**
     * Logs a failed login.
     *
     * @param reason why the login failed; must not quote the request, which may contain a mistyped secret
     */
    static void addFailedLogin(InetAddress address, String reason) {
        String from = address.getHostAddress();
        failedLogins.warn(from + reason, "Refused a login from {}: {}", from, reason);
    }

    /** Logs a request that changes something, if it has succeeded or was rejected with status 403. */
    static void add(AdminRequest request, InetAddress address, int status) {
        String who = request.caller() + " from " + address.getHostAddress();
        String what = LogText.quoted(request.method() + " /" + String.join("/", request.path()) + query(request));
        String body = request.body();
        if (status < 400) {
            log.info(
                    "Change by {}: {} with {}",
                    who,
                    what,
                    body.length() <= MAX_BODY_CHARS ? LogText.quoted(body) : body.length() + " characters");
        } else if (status == 403) {
            refusals.warn(who, "Refused a change by {}: {}", who, what);
        }
    }

    private static String query(AdminRequest request) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        request.query().forEach((name, values) -> values.forEach(value -> query.add(name + "=" + value)));
        return query.toString();
    }
}
