package dev.topoxy.monitor.observe.query;

import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureMetadata;

/**
 * The feature levels that one broker reports. Brokers do not reveal their release, but each release adds levels of
 * {@code metadata.version}. A level that is not reported is 0.
 *
 * @param metadataLevel the cluster's {@code metadata.version}, which all brokers support
 * @param supportedMetadataLevel the highest {@code metadata.version} of the broker that has responded
 */
public record ClusterFeatures(int streamsVersion, int metadataLevel, int supportedMetadataLevel) {

    /** The first level of {@code metadata.version} that Kafka 4.2 has added. */
    public static final int METADATA_LEVEL_4_2 = 28;

    /** The first level of {@code metadata.version} that Kafka 4.4 has added. */
    public static final int METADATA_LEVEL_4_4 = 31;

    private static final String METADATA_VERSION = "metadata.version";

    static ClusterFeatures of(FeatureMetadata features) {
        return new ClusterFeatures(
                finalized(features, "streams.version"),
                finalized(features, METADATA_VERSION),
                Optional.ofNullable(features.supportedFeatures().get(METADATA_VERSION))
                        .map(range -> (int) range.maxVersion())
                        .orElse(0));
    }

    private static int finalized(FeatureMetadata features, String name) {
        return Optional.ofNullable(features.finalizedFeatures().get(name))
                .map(range -> (int) range.maxVersionLevel())
                .orElse(0);
    }
}
