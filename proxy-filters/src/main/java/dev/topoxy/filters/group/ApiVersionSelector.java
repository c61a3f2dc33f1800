package dev.topoxy.filters.group;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.wire.ApiVersionRange;
import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;

/** Selects the API versions that are sent to the broker and advertised to the client. */
public final class ApiVersionSelector {

    private ApiVersionSelector() {}

    /**
     * Returns the versions of an API to advertise to the client. The range contains the broker's versions, and extends
     * to {@code newestConverted}, because the proxy converts requests up to that version for the broker.
     */
    public static Optional<ApiVersionRange> offer(BrokerApis broker, ApiKeys api, int newestConverted) {
        return broker.range(api)
                .flatMap(ApiVersionRange.supported(api)::intersect)
                .map(range -> ApiVersionRange.of(range.min(), Math.max(range.max(), newestConverted)));
    }

    /** Returns the newest version that the broker supports, up to {@code limit}. */
    public static short newest(BrokerApis broker, ApiKeys api, int limit) {
        return broker.range(api)
                .flatMap(ApiVersionRange.of(0, limit)::intersect)
                .map(ApiVersionRange::max)
                .orElseThrow(() -> new UnsupportedVersionException(
                        "the broker supports no version of " + api + " up to " + limit));
    }
}
