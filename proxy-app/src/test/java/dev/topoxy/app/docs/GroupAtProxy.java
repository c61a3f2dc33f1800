package dev.topoxy.app.docs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.MemberContext;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginAdapter;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.push.PushReason;
import dev.topoxy.filters.description.push.PushRequests;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * A new streams group whose members all use one proxy, in virtual time. The proxy's decisions, its adapters and the
 * base class of plugins are the real ones. Each member is an instance with a version of its own, and all versions have
 * the same topics. A member pushes its description whenever it is asked.
 */
final class GroupAtProxy {
    private static final String GROUP = "orders";
    private static final TopologyVersion TOPOLOGY = new TopologyVersion(GROUP, 0, new Uuid(1, 1));
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /** Longer than the interval of the proxy's rarest check, plus its retries. */
    private static final Duration SETTLING = Duration.ofMinutes(10);

    private final PluginDatabase database = new PluginDatabase();

    /** Whether members join as they do after a review of {@code allow-safe}. */
    boolean isReviewed;

    /** Whether the descriptions exceed the size limit. */
    boolean isTooLarge;

    private final PluginAdapter adapter;
    private final TopologyDescriptionService service;
    private final StreamsGroups groups;
    private final PushRequests requests;
    private final Map<String, Member> members = new LinkedHashMap<>();
    private Duration now = Duration.ofDays(1);

    GroupAtProxy(StoreKind kind, RefreshMode refresh) {
        adapter = kind.open(database, this::nanoTime);
        service = TestServices.of(adapter, this::nanoTime);
        groups = new StreamsGroups(HeapShare.unlimited(), this::nanoTime);
        requests = new PushRequests(service, groups, refresh, HeapShare.unlimited(), this::nanoTime);
        groups.learn(TOPOLOGY);
        requests.startedAnew(TOPOLOGY, nanoTime());
    }

    private long nanoTime() {
        return now.toNanos();
    }

    /** Lets an instance join. Returns the reasons for which members are then asked. */
    Set<PushReason> join(String version) {
        var join = request(version).setClientTags(List.of());
        Instance instance = groups.instances().of(join, version);
        if (isReviewed) {
            String digest = DescriptionDigest.of(descriptionOf(version));
            instance.describedAs(digest);
            RunningVersions.tag(join, digest);
        }
        List<KeyValue> tags = Objects.requireNonNull(join.clientTags()).stream()
                .map(tag -> new KeyValue().setKey(tag.key()).setValue(tag.value()))
                .toList();
        members.put(
                version, new Member().setMemberId(version).setProcessId(version).setClientTags(tags));
        requests.joined(TOPOLOGY, instance, instance.markJoined(), join);

        Set<PushReason> reasons = EnumSet.noneOf(PushReason.class);
        send(join, true).ifPresent(reasons::add);
        reasons.addAll(settle(true));
        return reasons;
    }

    /** Lets an instance leave. Returns the reasons for which the others are then asked. */
    Set<PushReason> leave(String version) {
        members.remove(version);
        requests.left(GROUP, version);
        return settle(true);
    }

    /** Deletes the description behind the proxy's back. Returns the reasons for which members are then asked. */
    Set<PushReason> loseDescription() {
        if (adapter.history().isPresent()) {
            adapter.delete(TestClient.ALICE, GROUP).join();
        }
        database.lose();
        return settle(false);
    }

    /** Makes reads fail until the next write. Returns the reasons for which members are then asked. */
    Set<PushReason> damageDescription() {
        database.damage();
        return settle(false);
    }

    /** Returns whether clients get the description of this version. */
    boolean serves(String version) {
        return service.getTopology(TestClient.ALICE, TOPOLOGY).join().equals(Optional.of(descriptionOf(version)));
    }

    private Set<PushReason> settle(boolean hasGroupChanged) {
        Set<PushReason> reasons = EnumSet.noneOf(PushReason.class);
        for (long round = 0; round < SETTLING.dividedBy(HEARTBEAT_INTERVAL); round++) {
            now = now.plus(HEARTBEAT_INTERVAL);
            for (String member : members.keySet()) {
                send(request(member).setMemberEpoch(1), hasGroupChanged && round == 0)
                        .ifPresent(reasons::add);
            }
        }
        return reasons;
    }

    private Optional<PushReason> send(StreamsGroupHeartbeatRequestData request, boolean hasNewEpoch) {
        var heartbeat = new PushRequests.Heartbeat(
                TestClient.ALICE,
                TOPOLOGY,
                request,
                true,
                hasNewEpoch,
                () -> completedFuture(describe()),
                UnaryOperator.identity());
        service.groupSeen(GROUP);
        Optional<PushReason> reason = requests.reasonToAsk(heartbeat).join();
        reason.ifPresent(any -> push(request.memberId()));
        return reason;
    }

    private void push(String member) {
        if (isTooLarge) {
            requests.tooLarge(TOPOLOGY, member);
            return;
        }
        requests.described(TOPOLOGY, member, describe());
        // These plugins show a write at once, so a repeated read has nothing to wait for.
        PushRequests.Arrived arrived = requests.arrived(
                TestClient.ALICE, TOPOLOGY, member, descriptionOf(member), (read, delay, unit) -> read.run());
        var context = new MemberContext(TestClient.ALICE, member, TOPOLOGY);
        arrived.ended(service.setTopology(context, TOPOLOGY, descriptionOf(member), arrived.isRefresh())
                .join());
    }

    private DescribedGroup describe() {
        return new DescribedGroup().setMembers(List.copyOf(members.values()));
    }

    private static StreamsGroupHeartbeatRequestData request(String member) {
        return new StreamsGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId(member);
    }

    private static StreamsGroupTopologyDescription descriptionOf(String version) {
        return Descriptions.withProcessor(version);
    }
}
