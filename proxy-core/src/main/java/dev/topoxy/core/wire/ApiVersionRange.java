package dev.topoxy.core.wire;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A range of versions of one API.
 *
 * @param min the oldest version, inclusive
 * @param max the newest version, inclusive
 */
public record ApiVersionRange(short min, short max) {

    public ApiVersionRange {
        if (min < 0 || max < min) {
            throw new IllegalArgumentException("invalid range of API versions: " + min + "-" + max);
        }
    }

    public static ApiVersionRange of(int min, int max) {
        return new ApiVersionRange((short) min, (short) max);
    }

    /** Returns the versions that the kafka-clients library supports. */
    public static ApiVersionRange supported(ApiKeys api) {
        return new ApiVersionRange(api.oldestVersion(), api.latestVersion());
    }

    public boolean contains(short version) {
        return min <= version && version <= max;
    }

    /** Returns the versions that both ranges contain, if any. */
    public Optional<ApiVersionRange> intersect(ApiVersionRange other) {
        short low = (short) Math.max(min, other.min);
        short high = (short) Math.min(max, other.max);
        return low <= high ? Optional.of(new ApiVersionRange(low, high)) : Optional.empty();
    }

    @Override
    public String toString() {
        return min + "-" + max;
    }
}
