package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Deletes the stored topology descriptions of the groups that a client has deleted with DeleteGroups. The broker's
 * response is passed on unchanged, and does not wait for the descriptions to be deleted.
 */
final class DeleteGroupsFilter implements Filter<DeleteGroupsRequestData, DeleteGroupsResponseData> {

    private final TopologyDescriptionFilters descriptions;

    DeleteGroupsFilter(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.DELETE_GROUPS;
    }

    @Override
    public CompletableFuture<DeleteGroupsResponseData> handle(DeleteGroupsRequestData request, Call call) {
        return call.<DeleteGroupsResponseData>proceed(request).thenApply(response -> {
            for (DeletableGroupResult result : response.results()) {
                Errors error = Errors.forCode(result.errorCode());
                if (error == Errors.NONE && descriptions.remembers(result.groupId())) {
                    descriptions.deleted(result.groupId(), call);
                } else if (error == Errors.GROUP_ID_NOT_FOUND && descriptions.remembers(result.groupId())) {
                    descriptions.notFound(result.groupId(), call);
                }
            }
            return response;
        });
    }
}
