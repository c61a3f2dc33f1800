package dev.topoxy.app.cli;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy health}: calls a health endpoint of a running proxy. It serves as a probe in containers
 * that have neither a shell nor curl.
 */
final class HealthCommand extends Command {
    private static final String PROBE = "probe";
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    HealthCommand() {
        super("health", "Check whether a running proxy is healthy.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(CommandArguments.value(PROBE, "PROBE", "ready, live or startup. Default: ready"))
                .addOption(CommandArguments.value("wait", "SECONDS", "Retry until healthy, for this long. Default: 0"));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of(PROBE, List.of("ready", "live", "startup"));
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
                Example: topoxy health --probe live
                Exit codes: 0 healthy, 1 unhealthy or no response, 2 invalid options.
                """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        String path = choice(options, PROBE) + "z";
        AdminClient client = new AdminClient(options, environment);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds(options));
        while (true) {
            try {
                return check(client, path);
            } catch (CommandException e) {
                if (e.isUsageError() || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private static int waitSeconds(CommandLine options) throws CommandException {
        String value = options.getOptionValue("wait", "0");
        if (!value.matches("\\d{1,9}")) {
            throw CommandException.usage("--wait " + value + " is not a number of seconds");
        }
        return Integer.parseInt(value);
    }

    private static String check(AdminClient client, String path) throws CommandException {
        HttpResponse<String> response = client.send(path);
        String body = Terminal.printable(response.body()).strip();
        if (response.statusCode() == 200) {
            return body + "\n";
        }
        throw CommandException.failure(
                "the proxy is not healthy: " + (body.isEmpty() ? "HTTP status " + response.statusCode() : body));
    }
}
