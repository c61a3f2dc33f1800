package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Tracks the consumers and Streams applications that use the classic group protocol. For each connection, this class
 * creates observers that read the relayed JoinGroup, SyncGroup, Heartbeat and LeaveGroup messages. The observers report
 * the members to the {@link GroupRegistry}.
 */
public final class ClassicGroups implements ObservingFeature {

    private final GroupRegistry groups;
    private final AssignmentDrafts drafts;

    /**
     * Creates the feature. The data that is buffered during rebalances counts against the memory budget {@code share}.
     */
    public ClassicGroups(GroupRegistry groups, HeapShare share) {
        this.groups = groups;
        this.drafts = new AssignmentDrafts(share, groups::nanoTime);
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        MemberConnection member = new MemberConnection(connection, groups);
        return List.of(
                new JoinGroupObserver(member, groups, drafts),
                new SyncGroupObserver(member, groups, drafts),
                new HeartbeatObserver(member),
                MessageObserver.of(ApiKeys.LEAVE_GROUP, new LeaveGroupObserver(connection.id(), groups)::observe));
    }
}
