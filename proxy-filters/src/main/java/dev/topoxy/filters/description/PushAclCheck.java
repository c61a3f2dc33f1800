package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks that a client that pushes a topology description has READ on the group. It asks the broker over the client's
 * own connection, so the broker's ACLs apply and Topoxy needs no credentials.
 */
final class PushAclCheck {

    private PushAclCheck() {}

    /**
     * Fails with the broker's error, such as GROUP_AUTHORIZATION_FAILED.
     *
     * @return NONE, or why this broker cannot serve the group now. A broker only reports that after it has checked the ids.
     */
    static CompletableFuture<Errors> check(PushHeader push, Call call) {
        return GroupQueries.checkReadAccess(call, push.groupId()).thenApply(error -> switch (error) {
            case NONE, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS -> error;
            default -> throw error.exception();
        });
    }
}
