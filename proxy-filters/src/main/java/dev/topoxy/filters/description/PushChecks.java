package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks a client's push of a topology description before the description store or plugin gets it: ACLs, size, ids and
 * group membership. The order and the messages are those of a broker. If a check fails, its future fails with the
 * {@link ApiException} to return to the client. Used only on the connection's event loop.
 */
final class PushChecks {

    private final PushMemberCheck members;
    private final PushSizeCheck size;

    PushChecks(TopologyDescriptionFilters descriptions) {
        members = new PushMemberCheck(descriptions);
        size = new PushSizeCheck(descriptions);
    }

    /**
     * Runs all checks except those of the description's content.
     *
     * @return the topology that the push describes
     */
    CompletableFuture<TopologyVersion> check(PushHeader push, Call call) {
        return checkRequest(push, call).thenCompose(allowed -> members.check(push, call));
    }

    /** Runs the checks that do not depend on the group's members. They are sufficient for a waiting member. */
    CompletableFuture<Void> checkRequest(PushHeader push, Call call) {
        return PushAclCheck.check(push, call).thenAccept(coordinatorError -> {
            if (coordinatorError == Errors.NONE) {
                size.check(push, call);
            }
            requireIds(push);
            coordinatorError.maybeThrow();
        });
    }

    private static void requireIds(PushHeader push) {
        if (push.memberId().trim().isEmpty()) {
            throw new InvalidRequestException("MemberId can't be empty.");
        }
        if (push.groupId().trim().isEmpty()) {
            throw new InvalidRequestException("GroupId can't be empty.");
        }
    }
}
