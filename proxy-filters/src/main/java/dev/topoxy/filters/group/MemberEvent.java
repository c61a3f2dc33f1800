package dev.topoxy.filters.group;

import dev.topoxy.core.log.ConnectionId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** What a coordinator has said about a member of a group, in terms that are the same for all group protocols. */
public sealed interface MemberEvent {
    /** Returns who has sent the request. */
    Origin origin();

    /** A client, and the member that it claims to be. */
    record Origin(String groupId, String memberId, ConnectionId connection, AuthorizableRequestContext client) {}

    /**
     * The coordinator has accepted the client as a member. Protocols only send what has changed, so the optional parts
     * are usually empty.
     *
     * @param epoch the member's epoch or generation
     * @param join what the member has said about itself, if it has joined with this request
     * @param assignment the tasks that the coordinator has assigned
     * @param owned the tasks that the member has confirmed
     * @param outdated whether the member's topology is older than the group's
     */
    record Accepted(
            Origin origin,
            int epoch,
            Optional<Join> join,
            Optional<Assignment> assignment,
            Optional<Tasks> owned,
            Optional<Boolean> outdated)
            implements MemberEvent {
        /** Returns the event for a heartbeat that only shows that the member is alive. */
        public static Accepted alive(Origin origin, int epoch) {
            return new Accepted(origin, epoch, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        }

        boolean hasNews() {
            return join.isPresent() || assignment.isPresent() || owned.isPresent();
        }
    }

    /** The member has left its group. */
    record Left(Origin origin) implements MemberEvent {}

    /** The coordinator has rejected a request. Any client can cause this in the name of any member. */
    record Rejected(Origin origin, Errors error) implements MemberEvent {
        /** Returns whether the sender now releases its tasks and joins again. */
        boolean endsMembership() {
            return error == Errors.UNKNOWN_MEMBER_ID
                    || error == Errors.FENCED_MEMBER_EPOCH
                    || error == Errors.GROUP_ID_NOT_FOUND;
        }
    }

    /**
     * What a joining member says about itself.
     *
     * @param instanceId the {@code group.instance.id} of a static member
     * @param subtopologies the ids of the subtopologies whose tasks it can run
     */
    record Join(Optional<String> processId, Optional<String> instanceId, Optional<Set<String>> subtopologies) {}

    /** The tasks of a member, and the interval at which the members of its group send heartbeats. */
    record Assignment(Tasks tasks, Duration heartbeatInterval) {}
}
