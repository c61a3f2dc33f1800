package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Makes the broker forget the topology of an empty streams group, so that a version with another topology can join. The
 * group keeps its committed offsets. A group that has members is not changed.
 *
 * <p>The reset is a deliberately invalid JoinGroup request of a plain consumer. The broker first replaces an empty
 * streams group with an empty classic group, and then rejects the request. The next join of a streams client makes the
 * group a streams group again.
 */
public final class GroupReset {

    /**
     * The first Kafka release whose brokers can safely handle a reset. After a reset, the group's offsets precede its
     * other records in the compacted log, and the coordinator of 4.2.0 fails to load such a partition (KAFKA-20254).
     */
    public static final KafkaRelease FIRST_SAFE_RELEASE = new KafkaRelease(4, 2, 1);

    /** The level of {@code metadata.version} 4.3-IV0. A broker of 4.2 cannot join a cluster with this level. */
    public static final int METADATA_LEVEL_4_3 = 30;

    private static final int API_VERSIONS_VERSION = 3;
    private static final int JOIN_GROUP_VERSION = 9;

    /**
     * The session timeouts to try, in order, starting with the consumer's default. A broker only accepts timeouts in a
     * configured range, and does not reveal that range.
     */
    private static final List<Integer> SESSION_TIMEOUTS_SECONDS =
            List.of(45, 10, 30, 60, 120, 300, 600, 1_800, 6, 15, 20, 90, 180, 3_600, 1);

    private GroupReset() {}

    /**
     * Returns whether the cluster's {@code metadata.version} proves that no broker is older than
     * {@link #FIRST_SAFE_RELEASE}. All brokers matter, because any broker may become the group's coordinator. The check
     * is indirect, because brokers do not reveal their patch level.
     */
    public static CompletableFuture<Boolean> isKnownToBeSafe(Call call) {
        return call.connection()
                .brokerApis()
                .thenCompose(known ->
                        known.metadataVersion() > 0 ? CompletableFuture.completedFuture(known) : askForFeatures(call))
                .thenApply(broker -> broker.metadataVersion() >= METADATA_LEVEL_4_3);
    }

    /**
     * Asks the broker for its feature levels with an ApiVersions request. Only call this if the client's own
     * ApiVersions response had no feature levels, because the broker records the software name in this request as the
     * client's.
     */
    private static CompletableFuture<BrokerApis> askForFeatures(Call call) {
        ApiVersionsRequestData request =
                new ApiVersionsRequestData().setClientSoftwareName("unknown").setClientSoftwareVersion("unknown");
        return GroupQueries.<ApiVersionsResponseData>send(call, request, API_VERSIONS_VERSION)
                .thenApply(BrokerApis::of);
    }

    /**
     * Resets the group if it has no members.
     *
     * @return NONE if the coordinator has processed the request, whether or not the group was reset; otherwise the
     *     broker's error
     */
    public static CompletableFuture<Errors> resetIfEmpty(Call call, String groupId) {
        return resetIfEmpty(call, groupId, 0);
    }

    private static CompletableFuture<Errors> resetIfEmpty(Call call, String groupId, int attempt) {
        int timeoutMs = SESSION_TIMEOUTS_SECONDS.get(attempt) * 1_000;
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(groupId)
                .setSessionTimeoutMs(timeoutMs)
                .setRebalanceTimeoutMs(timeoutMs)
                .setMemberId("")
                .setProtocolType("consumer");
        return GroupQueries.<JoinGroupResponseData>send(call, request, JOIN_GROUP_VERSION)
                .thenCompose(response -> {
                    Errors error = Errors.forCode(response.errorCode());
                    if (error == Errors.INVALID_SESSION_TIMEOUT && attempt + 1 < SESSION_TIMEOUTS_SECONDS.size()) {
                        return resetIfEmpty(call, groupId, attempt + 1);
                    }
                    return CompletableFuture.completedFuture(
                            error == Errors.INCONSISTENT_GROUP_PROTOCOL ? Errors.NONE : error);
                });
    }
}
