package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.group.StreamsObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gets the list of all members (the roster) of a streams group, by sending StreamsGroupDescribe on the connection of
 * one member. {@link RosterQuery} decides after each accepted heartbeat whether the request is due. That decision needs
 * the heartbeat to be recorded already, so register this feature after the {@link GroupRegistry}.
 */
public record StreamsRosters(GroupRegistry groups) implements ObservingFeature {

    @Override
    public List<Observer> observers(ClientConnection connection) {
        RosterQuery roster = new RosterQuery(groups);
        return List.of(new StreamsObserver(connection.id(), event -> {
            String groupId = event.origin().groupId();
            if (event instanceof MemberEvent.Accepted) {
                roster.askIfDue(groupId, epoch -> describe(connection, groupId));
            }
        }));
    }

    private CompletableFuture<Void> describe(ClientConnection connection, String groupId) {
        ApiMessage request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(groupId));
        return connection
                .<StreamsGroupDescribeResponseData>ask(request, 0)
                .thenAccept(response -> response.groups().stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .forEach(group -> groups.described(groupId, Roster.of(group))));
    }
}
