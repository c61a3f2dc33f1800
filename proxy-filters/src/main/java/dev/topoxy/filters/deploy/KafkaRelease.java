package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.ClientConnection;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The number of a release of Apache Kafka, such as 4.2.1. */
public record KafkaRelease(int major, int minor, int patch) {

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");

    private static final Comparator<KafkaRelease> BY_AGE = Comparator.comparingInt(KafkaRelease::major)
            .thenComparingInt(KafkaRelease::minor)
            .thenComparingInt(KafkaRelease::patch);

    /**
     * Parses a number with all three parts.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static KafkaRelease parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a release of Kafka with its patch level, such as 4.2.1");
        }
        return new KafkaRelease(
                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)));
    }

    /**
     * Returns the release of the version that a Java client reports. A snapshot counts as the release that it leads to.
     * Returns empty for any other suffix, because Confluent's builds have other numbers than Kafka.
     */
    public static Optional<KafkaRelease> find(String version) {
        String text = version.replaceFirst("-SNAPSHOT$", "");
        return FORMAT.matcher(text).matches() ? Optional.of(parse(text)) : Optional.empty();
    }

    /** Returns whether the client of a connection {@linkplain #waitsForMissingPartitions waits}, or is not known not to. */
    static boolean mayWaitForMissingPartitions(ClientConnection client) {
        return !client.isJavaClient()
                || find(client.softwareVersion())
                        .map(KafkaRelease::waitsForMissingPartitions)
                        .orElse(true);
    }

    /**
     * Returns whether a task of this release waits for a partition that the smaller of two merged inputs lacks, with the
     * streams protocol (KAFKA-21188).
     */
    public boolean waitsForMissingPartitions() {
        return !isAtLeast(new KafkaRelease(4, 5, 0));
    }

    public boolean isAtLeast(KafkaRelease other) {
        return BY_AGE.compare(this, other) >= 0;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
