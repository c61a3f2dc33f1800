package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.observe.group.Membership;
import dev.topoxy.filters.monitor.observe.traffic.GroupErrors;
import dev.topoxy.filters.monitor.observe.traffic.RejectedClient;
import dev.topoxy.filters.monitor.observe.traffic.TopicUse;
import dev.topoxy.filters.monitor.observe.traffic.Traffic;
import dev.topoxy.filters.monitor.share.fleet.Fleet;
import dev.topoxy.filters.monitor.share.fleet.Shared;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The traffic of applications, as this proxy and the others of its fleet have seen it. Thread-safe; does not block. */
public interface TrafficSource {
    /** Has seen no traffic. */
    TrafficSource NONE = new TrafficSource() {};

    default TopicUse topicUse(String groupId) {
        return TopicUse.NONE;
    }

    default GroupErrors errors(String groupId) {
        return GroupErrors.NONE;
    }

    /** Returns the latest clients that brokers have kept out at this proxy, and that belong to no known application. */
    default List<RejectedClient> rejectedClients() {
        return List.of();
    }

    /** Lets this proxy recognize the clients of an application whose members use other proxies. Call it regularly. */
    default void learnMembers(String groupId) {}

    /** Shares what this proxy sees with a fleet, and returns what all of them see. */
    static TrafficSource sharing(Traffic traffic, Fleet fleet) {
        Shared<TopicUse> topics = fleet.share(
                "topics", TopicUse.class, new Shared.Source<>(traffic::groupIds, traffic::isActive, traffic::topicUse));
        Shared<GroupErrors> errors = fleet.share("errors", GroupErrors.class, new Shared.Source<>(traffic::errors));
        return new TrafficSource() {
            @Override
            public TopicUse topicUse(String groupId) {
                return TopicUse.of(both(traffic.topicUse(groupId), topics.all(groupId)));
            }

            @Override
            public GroupErrors errors(String groupId) {
                return GroupErrors.of(both(traffic.errors(groupId), errors.all(groupId)));
            }

            @Override
            public List<RejectedClient> rejectedClients() {
                return traffic.rejectedClients();
            }

            @Override
            public void learnMembers(String groupId) {
                if (fleet.readsAllGroups() && fleet.membership(groupId).equals(Membership.NONE)) {
                    traffic.learnReaders(groupId, GroupErrors.of(errors.all(groupId)));
                }
                // A producer keeps its id when its proxy has gone.
                traffic.learnProducers(
                        groupId,
                        GroupErrors.of(errors.all(groupId)).transactions().producers());
                traffic.learn(
                        groupId,
                        GroupErrors.of(errors.current(groupId)),
                        TopicUse.of(topics.current(groupId)),
                        fleet.readsAllGroups());
            }
        };
    }

    private static <T> List<T> both(Optional<T> here, List<T> elsewhere) {
        return Stream.concat(elsewhere.stream(), here.stream()).toList();
    }
}
