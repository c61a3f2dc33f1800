package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.StreamsObserver;
import java.util.List;

/**
 * Gets the list of all members (the roster) of a streams group, by sending StreamsGroupDescribe on the connection of
 * one member. {@link RosterQuery} decides after each accepted heartbeat whether the request is due. That decision needs
 * the heartbeat to be recorded already, so register this feature after the {@link GroupRegistry}.
 */
public record StreamsRosters(GroupRegistry groups) implements ObservingFeature {

    @Override
    public List<Observer> observers(ClientConnection connection) {
        RosterQuery roster = new RosterQuery(groups, connection);
        return List.of(new StreamsObserver(connection.id(), event -> {
            if (event instanceof MemberEvent.Accepted) {
                roster.askIfDue(event.origin());
            }
        }));
    }
}
