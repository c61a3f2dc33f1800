package dev.topoxy.core.filter;

import dev.topoxy.core.wire.ApiVersionRange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The API versions that a broker supports, as reported in its ApiVersions response.
 *
 * @param ranges versions by API key, including APIs that kafka-clients does not know
 * @param metadataVersion the level of the cluster's feature {@code metadata.version}, which all brokers of the cluster
 *     support; 0 if it is unknown
 */
public record BrokerApis(Map<Short, ApiVersionRange> ranges, int metadataVersion) {

    private static final int MAX_CACHED = 64;
    private static final Map<Map<Short, ApiVersionRange>, BrokerApis> CACHE = new ConcurrentHashMap<>();

    /** All versions that kafka-clients supports. Assumed until the broker has reported its versions. */
    public static final BrokerApis ALL_SUPPORTED = new BrokerApis(
            ApiKeys.clientApis().stream().collect(Collectors.toMap(api -> api.id, ApiVersionRange::supported)));

    public BrokerApis {
        ranges = Map.copyOf(ranges);
    }

    /** Creates the versions of a broker whose {@code metadata.version} is unknown. */
    public BrokerApis(Map<Short, ApiVersionRange> ranges) {
        this(ranges, 0);
    }

    /** Returns the versions in an ApiVersions response, without entries that have an invalid range. */
    public static BrokerApis of(ApiVersionsResponseData response) {
        Map<Short, ApiVersionRange> ranges = new HashMap<>();
        for (ApiVersionsResponseData.ApiVersion api : response.apiKeys()) {
            if (0 <= api.minVersion() && api.minVersion() <= api.maxVersion()) {
                ranges.put(api.apiKey(), new ApiVersionRange(api.minVersion(), api.maxVersion()));
            }
        }
        ApiVersionsResponseData.FinalizedFeatureKey metadata =
                response.finalizedFeatures().find("metadata.version");
        return cached(new BrokerApis(ranges, metadata == null ? 0 : metadata.maxVersionLevel()));
    }

    /**
     * Returns an equal instance from a cache, so that all connections to brokers of the same release share one object.
     */
    private static BrokerApis cached(BrokerApis apis) {
        BrokerApis known = CACHE.get(apis.ranges);
        if (known != null && known.metadataVersion == apis.metadataVersion) {
            return known;
        }
        if (CACHE.size() < MAX_CACHED) {
            CACHE.put(apis.ranges, apis);
        }
        return apis;
    }

    /** Returns the supported versions of an API, or empty if the broker does not support the API. */
    public Optional<ApiVersionRange> range(ApiKeys api) {
        return Optional.ofNullable(ranges.get(api.id));
    }

    public boolean supports(ApiKeys api, int version) {
        return range(api).filter(range -> range.contains((short) version)).isPresent();
    }
}
