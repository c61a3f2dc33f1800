package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks a request in which a client sends ("pushes") its topology description, before the description is stored. The
 * checks cover ACLs, the size, the group and member ids, and group membership. They run in the same order, and produce
 * the same messages, as in a broker. If a check fails, the returned future fails with the {@link ApiException} to send
 * to the client. Used only on the connection's event loop.
 */
final class PushChecks {

    private final PushMemberCheck members;
    private final PushSizeCheck size;

    PushChecks(TopologyDescriptionFilters descriptions) {
        members = new PushMemberCheck(descriptions);
        size = new PushSizeCheck(descriptions);
    }

    /**
     * Runs all checks. The content of the description is not validated here.
     *
     * @return the topology that the push describes
     */
    CompletableFuture<TopologyVersion> check(PushHeader push, Call call) {
        return checkRequest(push, call).thenCompose(allowed -> members.check(push, call));
    }

    /**
     * Runs the checks that do not depend on the group's members. Only these checks apply to a client whose join the
     * proxy holds back during a deployment, because that client is not a member yet.
     */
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
