package dev.topoxy.app.cli;

import static dev.topoxy.monitor.observe.query.ClusterFeatures.METADATA_LEVEL_4_2;
import static dev.topoxy.monitor.observe.query.ClusterFeatures.METADATA_LEVEL_4_4;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.filters.deploy.GroupReset;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.monitor.observe.telemetry.StoreGauges;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The checks of {@code topoxy doctor} that need only a broker's ApiVersions response: the Kafka release, and whether
 * the streams protocol, client metrics and deployments of changed topologies will work. Features that the settings turn
 * off are not checked.
 */
record FeatureChecks(ClusterConfig cluster, ApiVersionsResponseData broker) {

    private static final String METADATA_VERSION = "metadata.version";

    /** Kafka releases, keyed by the first {@code metadata.version} level that each release has introduced. */
    private static final NavigableMap<Integer, String> RELEASES = new TreeMap<>(Map.of(
            1, "3", 22, "4.0", 26, "4.1", METADATA_LEVEL_4_2, "4.2", 30, "4.3", METADATA_LEVEL_4_4, "4.4 or newer"));

    List<DoctorFinding> findings() {
        List<DoctorFinding> findings = new ArrayList<>(List.of(version(), streamsProtocol()));
        cluster.telemetry().map(this::metrics).ifPresent(findings::add);
        if (cluster.topologyChanges().isEnabled()) {
            findings.add(deployments());
        }
        return findings;
    }

    DoctorFinding version() {
        return supportedLevel()
                .map(RELEASES::floorEntry)
                .map(release -> DoctorFinding.yes("broker version", "Kafka " + release.getValue()))
                .orElseGet(() -> DoctorFinding.unknown(
                        "broker version", "not reported, as by Kafka with ZooKeeper and by other implementations", ""));
    }

    private DoctorFinding streamsProtocol() {
        String subject = "streams protocol";
        if (hasStreamsProtocol(broker)) {
            return DoctorFinding.yes(subject, "applications can use group.protocol=streams");
        }
        // Kafka 4.1 has the protocol as early access, which is not for production.
        String fix = has(ApiKeys.STREAMS_GROUP_HEARTBEAT) && supportedLevel().orElse(0) >= METADATA_LEVEL_4_2
                ? "upgrade the cluster's feature to streams.version=1, as in docs/quickstart.md"
                : "upgrade the brokers to Kafka 4.2 or newer";
        // The monitor also works with classic applications, but they never send a description.
        boolean isNeeded = !cluster.monitors() && cluster.topologyDescription().isPresent();
        String text = "applications can only use the classic protocol";
        return DoctorFinding.no(subject, isNeeded ? text + ", so none can send its topology" : text, fix)
                .requiredIf(isNeeded);
    }

    private DoctorFinding metrics(TelemetrySettings telemetry) {
        String except = telemetry.readsStoreGauges()
                ? ""
                : "; those of stream threads need " + StoreGauges.OPT_IN + " (KAFKA-10025)";
        return DoctorFinding.yes(
                "client metrics",
                has(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS)
                        ? "the brokers collect them, and Topoxy shows those that they request"
                        : "Topoxy collects them" + except);
    }

    private DoctorFinding deployments() {
        String subject = "deployments";
        if (!hasStreamsProtocol(broker)) {
            return DoctorFinding.no(
                    subject, "Topoxy only reviews changed topologies with the streams protocol", "see above");
        }
        if (level(broker, METADATA_VERSION) >= GroupReset.METADATA_LEVEL_4_3
                || cluster.topologyChanges()
                        .minBrokerVersion()
                        .filter(release -> release.isAtLeast(GroupReset.FIRST_SAFE_RELEASE))
                        .isPresent()) {
            return DoctorFinding.yes(subject, "changed topologies are safe for these brokers");
        }
        return DoctorFinding.no(
                subject,
                "changed topics can damage brokers of 4.2.0, which look like later ones",
                "when all brokers run " + GroupReset.FIRST_SAFE_RELEASE + " or later, set "
                        + TopologyChangeSettings.MIN_BROKER_VERSION_NAME + " to " + GroupReset.FIRST_SAFE_RELEASE);
    }

    private Optional<Integer> supportedLevel() {
        return Optional.ofNullable(broker.supportedFeatures().find(METADATA_VERSION))
                .map(feature -> (int) feature.maxVersion());
    }

    /** Returns whether applications can use the streams protocol. Brokers also list its APIs while it is turned off. */
    static boolean hasStreamsProtocol(ApiVersionsResponseData broker) {
        return broker.apiKeys().find(ApiKeys.STREAMS_GROUP_HEARTBEAT.id) != null
                && level(broker, "streams.version") >= 1;
    }

    private boolean has(ApiKeys api) {
        return broker.apiKeys().find(api.id) != null;
    }

    private static int level(ApiVersionsResponseData broker, String feature) {
        FinalizedFeatureKey finalized = broker.finalizedFeatures().find(feature);
        return finalized == null ? 0 : finalized.maxVersionLevel();
    }
}
