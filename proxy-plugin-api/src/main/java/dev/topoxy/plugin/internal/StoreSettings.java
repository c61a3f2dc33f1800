package dev.topoxy.plugin.internal;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings for push timeout, backoff, expiry and maximum size of topology descriptions. A push is the request in
 * which a group member sends its description. The settings apply to the proxy's built-in storage for descriptions, and
 * to plugins that extend {@code TopologyDescriptionStore}. Times are in milliseconds.
 */
public record StoreSettings(
        long pushTimeoutMs, long backoffMs, long backoffMaxMs, double backoffJitter, long expiryMs, int maxBytes) {

    public static final String PUSH_TIMEOUT_MS = "push.timeout.ms";
    public static final String BACKOFF_MS = "push.backoff.ms";
    public static final String BACKOFF_MAX_MS = "push.backoff.max.ms";
    public static final String BACKOFF_JITTER = "push.backoff.jitter";
    public static final String EXPIRY_MS = "expiry.ms";
    public static final String MAX_BYTES = "max.bytes";

    private static final ConfigDef DEFINITION = new ConfigDef()
            .define(
                    PUSH_TIMEOUT_MS,
                    ConfigDef.Type.LONG,
                    30_000L,
                    Range.atLeast(1),
                    Importance.LOW,
                    "Time limit for a push until another member is asked, in milliseconds.")
            .define(
                    BACKOFF_MS,
                    ConfigDef.Type.LONG,
                    30_000L,
                    Range.atLeast(1),
                    Importance.LOW,
                    "Time until a group is asked again, in milliseconds. Doubles with each request and failed push.")
            .define(
                    BACKOFF_MAX_MS,
                    ConfigDef.Type.LONG,
                    3_600_000L,
                    Range.atLeast(1),
                    Importance.LOW,
                    "Longest time until a group is asked again, in milliseconds.")
            .define(
                    BACKOFF_JITTER,
                    ConfigDef.Type.DOUBLE,
                    0.2,
                    Range.between(0, 0.99),
                    Importance.LOW,
                    "Random part of the backoff. 0.2 gives 80 to 120 percent of the backoff.")
            .define(
                    EXPIRY_MS,
                    ConfigDef.Type.LONG,
                    7 * 24 * 3_600_000L,
                    Range.atLeast(1),
                    Importance.MEDIUM,
                    "Time from the last heartbeat of a group until its description is deleted, in milliseconds.")
            .define(
                    MAX_BYTES,
                    ConfigDef.Type.INT,
                    0,
                    Range.atLeast(0),
                    Importance.MEDIUM,
                    "Maximum size of a stored description, in bytes. 0 means no limit.");

    /** The default settings. The default backoff is the same as in a Kafka 4.4 broker. */
    public static final StoreSettings DEFAULTS = of(Map.of());

    public static ConfigDef definition() {
        return new ConfigDef(DEFINITION);
    }

    public static StoreSettings of(Map<String, ?> configs) {
        var config = new AbstractConfig(DEFINITION, configs, false);
        var settings = new StoreSettings(
                config.getLong(PUSH_TIMEOUT_MS),
                config.getLong(BACKOFF_MS),
                config.getLong(BACKOFF_MAX_MS),
                config.getDouble(BACKOFF_JITTER),
                config.getLong(EXPIRY_MS),
                config.getInt(MAX_BYTES));
        if (settings.backoffMaxMs < settings.backoffMs) {
            throw new ConfigException(
                    BACKOFF_MAX_MS, settings.backoffMaxMs, "is less than " + BACKOFF_MS + " = " + settings.backoffMs);
        }
        return settings;
    }

    /** Returns the time to wait after an attempt. The time doubles with each attempt. Attempts are numbered from 0. */
    public long delayMs(int attempt) {
        double doubled = Math.min((double) backoffMaxMs, backoffMs * Math.pow(2, attempt));
        double spread = 1 + backoffJitter * ThreadLocalRandom.current().nextDouble(-1, 1);
        return Math.min(backoffMaxMs, (long) (doubled * spread));
    }

    /** Returns the time between two searches for expired groups, which is an hour at most. */
    public long sweepIntervalMs() {
        return Math.max(1, Math.min(3_600_000, expiryMs / 4));
    }

    /**
     * Returns an error message if a description is larger than {@link #maxBytes}. The description is only measured if
     * there is a limit.
     */
    public Optional<String> sizeProblem(LongSupplier bytes) {
        long size = maxBytes == 0 ? 0 : bytes.getAsLong();
        return size <= maxBytes
                ? Optional.empty()
                : Optional.of("The topology description of " + size + " bytes is larger than " + MAX_BYTES + " = "
                        + maxBytes + " of the plugin.");
    }
}
