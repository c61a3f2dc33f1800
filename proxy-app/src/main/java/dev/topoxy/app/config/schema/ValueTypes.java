package dev.topoxy.app.config.schema;

import dev.topoxy.app.config.schema.ValueType.ListOf;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.core.address.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The parsers for the values of settings in the configuration file, such as durations, sizes, addresses and URLs. */
public final class ValueTypes {

    public static final int HOUR_MS = 3_600_000;

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%-]+");

    public static final Single<String> TEXT = new Single<>("text", text -> text);

    public static final Single<String> NON_EMPTY_TEXT = nonEmpty("a value");

    public static final Single<String> SECRET = nonEmpty("the password, or remove the key");

    /** A bearer token. Messages do not repeat the value, because it is a secret. */
    public static final Single<String> TOKEN = new Single<>("text", text -> {
        if (!text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "is not a bearer token: use only ASCII characters, without spaces or line breaks");
        }
        return text;
    });

    public static final Single<Boolean> BOOLEAN = new Single<>("true or false", text -> {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("'" + text + "' is neither true nor false");
        }
        return text.equalsIgnoreCase("true");
    });

    public static final Single<Path> FILE = new Single<>("a file", Path::of);

    public static final Single<URI> HTTP_URL = httpUrl("https://catalog.example/api/v1/lineage");

    public static final ValueType<List<String>> APPLICATION_PATTERNS = new ApplicationPatterns();

    public static final Single<HostPort> HOST_PORT = new Single<>("host:port", ValueTypes::hostPort);

    public static final ValueType<List<String>> HOST_NAMES =
            new ListOf<>(matching("a host name", HOST, "is not a host name"));

    private ValueTypes() {}

    /**
     * Returns a parser that accepts only text that matches a pattern.
     *
     * @param problem the error message for text that does not match; the quoted text is put in front of it
     */
    public static Single<String> matching(String description, Pattern pattern, String problem) {
        return new Single<>(description, text -> {
            if (!pattern.matcher(text).matches()) {
                throw new IllegalArgumentException("'" + text + "' " + problem);
            }
            return text;
        });
    }

    /** Returns a parser that rejects empty text. Its error message tells the user to specify {@code expected}. */
    public static Single<String> nonEmpty(String expected) {
        return new Single<>("text", text -> {
            if (text.isEmpty()) {
                throw new IllegalArgumentException("is empty: specify " + expected);
            }
            return text;
        });
    }

    public static Single<Integer> integer(String what, int min, int max) {
        return new Single<>("a number from " + min + " to " + max, text -> number(text, what, min, max));
    }

    public static Single<Integer> bytes(int min, int max) {
        return new Single<>("a number from " + min + " to " + max, text ->
                (int) number(text, Quantities.bytes(text), "a size in bytes", min, max));
    }

    public static Single<Duration> millis(long min, long max) {
        return new Single<>(
                "milliseconds from " + min + " to " + max,
                text -> Duration.ofMillis(number(text, Quantities.millis(text), "a number of milliseconds", min, max)));
    }

    public static <E extends Enum<E>> Single<E> oneOf(Class<E> type) {
        return oneOf(
                List.of(type.getEnumConstants()),
                constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    public static <T> Single<T> oneOf(List<T> values, Function<T, String> word) {
        Map<String, T> words = new LinkedHashMap<>();
        values.forEach(value -> words.put(word.apply(value), value));
        String choice = String.join(", ", words.keySet());
        return new Single<>(
                "one of " + choice,
                text -> words.keySet().stream()
                        .filter(each -> each.replace('_', '-').equalsIgnoreCase(text.replace('_', '-')))
                        .findFirst()
                        .map(words::get)
                        .orElseThrow(
                                () -> new IllegalArgumentException("'" + text + "' is invalid: use one of " + choice)));
    }

    public static int number(String text, String what, int min, int max) {
        return (int) number(text, text, what, min, max);
    }

    /**
     * Parses {@code digits}, which is the value after the conversion of its unit. Error messages quote {@code text},
     * which is the value as the user wrote it.
     */
    private static long number(String text, String digits, String what, long min, long max) {
        try {
            long number = Long.parseLong(digits);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "'" + text + "' is not " + what + ": specify a number from " + min + " to " + max);
    }

    public static HostPort hostPort(String text) {
        if (text.contains("://")) {
            throw new IllegalArgumentException(
                    "'" + text + "' starts with a protocol: specify only host:port, like broker1:9092");
        }
        HostPort parsed;
        try {
            parsed = HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ": specify host:port, like broker1:9092", e);
        }
        if (parsed.port() == 0) {
            throw new IllegalArgumentException("'" + text + "': port 0 is not allowed: use 1 to 65535");
        }
        if (!HOST.matcher(parsed.host()).matches()) {
            throw new IllegalArgumentException("'" + text + "': '" + parsed.host() + "' is not a host name");
        }
        return parsed;
    }

    /**
     * Returns a parser for HTTP URLs. Its error messages show the example, but never the value, which may be a secret.
     */
    public static Single<URI> httpUrl(String example) {
        return new Single<>("an http or https URL", text -> httpUrl(text, example));
    }

    private static URI httpUrl(String text, String example) {
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("is not a URL: use a value like " + example, e);
        }
        if (url.getRawUserInfo() != null) {
            throw new IllegalArgumentException("contains a user name or password: set username and password instead");
        }
        // The message does not repeat the value, because it may contain a password.
        boolean http = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
        if (http && url.getHost() == null && String.valueOf(url.getAuthority()).contains("_")) {
            throw new IllegalArgumentException("has '_' in its host name, which Java does not allow: use another name");
        }
        if (!http || url.getHost() == null || url.getPort() == 0 || url.getPort() > 65535) {
            throw new IllegalArgumentException("is not an http or https URL: use a value like " + example);
        }
        return url;
    }
}
