package dev.topoxy.filters.monitor.observe.group;

import dev.topoxy.core.filter.MessageObserver;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Reports the groups that the broker has deleted. */
record DeletionObserver(Consumer<String> listener)
        implements MessageObserver<DeleteGroupsRequestData, DeleteGroupsResponseData> {
    @Override
    public ApiKeys apiKey() {
        return ApiKeys.DELETE_GROUPS;
    }

    @Override
    public void observe(
            DeleteGroupsRequestData request, DeleteGroupsResponseData response, AuthorizableRequestContext client) {
        response.results().stream()
                .filter(result -> result.errorCode() == Errors.NONE.code()
                        || result.errorCode() == Errors.GROUP_ID_NOT_FOUND.code())
                .forEach(result -> listener.accept(result.groupId()));
    }
}
