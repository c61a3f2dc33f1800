package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks that a client that pushes a topology description has READ on the group. The check asks the broker over the
 * client's own connection, so the broker's ACLs apply and Topoxy needs no credentials.
 */
final class PushAclCheck {

    private PushAclCheck() {}

    /**
     * Asks the broker whether the client has READ on the group. If access is denied, the future fails with the broker's
     * error, such as GROUP_AUTHORIZATION_FAILED.
     *
     * @return NONE, or the error that says why this broker cannot serve the group now, such as NOT_COORDINATOR. That
     *     error is returned instead of thrown, because a broker validates the group id and the member id before
     *     reporting it.
     */
    static CompletableFuture<Errors> check(PushHeader push, Call call) {
        return GroupQueries.checkReadAccess(call, push.groupId()).thenApply(error -> switch (error) {
            case NONE, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS -> error;
            default -> throw error.exception();
        });
    }
}
