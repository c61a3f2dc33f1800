package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Temporarily shortens a group's {@code streams.initial.rebalance.delay.ms}, the time for which the broker collects
 * members before it assigns the tasks of an empty group (3 s by default). In a deployment, the new members are already
 * waiting in the proxy, so the delay would only prolong the pause in processing.
 *
 * <p>The broker reads the setting when the first member joins, so it is only changed for the duration of that request.
 * Nothing is changed if the client may not alter the group's configuration, or if the group has a value of its own.
 */
public final class InitialRebalanceDelay {

    private static final Logger log = LoggerFactory.getLogger(InitialRebalanceDelay.class);

    private static final String SETTING = "streams.initial.rebalance.delay.ms";

    /**
     * The shortened delay, which is long enough for all waiting members to send their next heartbeat. The unusual
     * number marks the value as set by a proxy. If a proxy crashes before it removes the value, the next deployment
     * recognizes and removes it.
     */
    private static final int SHORT_DELAY_MS = 801;

    private static final int DESCRIBE_CONFIGS_VERSION = 4;
    private static final int ALTER_CONFIGS_VERSION = 1;

    private static final int POLL_MS = 20;
    private static final int MAX_POLLS = 25;

    private InitialRebalanceDelay() {}

    /** Runs the first join of a group with a short delay if possible, and otherwise with the configured one. */
    public static <T> CompletableFuture<T> shortenFor(Call call, String groupId, Supplier<CompletableFuture<T>> join) {
        return shorten(call, groupId)
                .exceptionally(failure -> {
                    log.debug("Cannot shorten the initial delay of group {}", LogText.quoted(groupId), failure);
                    return false;
                })
                .thenCompose(isChanged -> isChanged ? thenRestore(call, groupId, join.get()) : join.get());
    }

    /** Returns whether the setting was changed. */
    private static CompletableFuture<Boolean> shorten(Call call, String groupId) {
        return GroupQueries.mayAlterConfigs(call, groupId)
                .thenCompose(mayAlter ->
                        mayAlter ? describe(call, groupId) : CompletableFuture.completedFuture(Optional.empty()))
                .thenCompose(setting ->
                        setting.filter(InitialRebalanceDelay::mayShorten).isPresent()
                                ? alter(call, groupId, OpType.SET)
                                : CompletableFuture.completedFuture(false))
                .thenCompose(isChanged -> isChanged
                        ? awaitShortDelay(call, groupId, MAX_POLLS).handle((arrived, failure) -> true)
                        : CompletableFuture.completedFuture(false));
    }

    private static boolean mayShorten(DescribeConfigsResourceResult setting) {
        return setting.configSource() == ConfigSource.GROUP_CONFIG.id()
                ? isShort(setting)
                : Integer.parseInt(setting.value()) > SHORT_DELAY_MS;
    }

    private static boolean isShort(DescribeConfigsResourceResult setting) {
        return String.valueOf(SHORT_DELAY_MS).equals(setting.value());
    }

    /** Waits until the change has reached the coordinator, which learns it from the controller. */
    private static CompletableFuture<Void> awaitShortDelay(Call call, String groupId, int polls) {
        Executor later = task -> call.connection().eventLoop().schedule(task, POLL_MS, TimeUnit.MILLISECONDS);
        return describe(call, groupId)
                .thenCompose(setting -> polls == 0
                                || setting.filter(InitialRebalanceDelay::isShort)
                                        .isPresent()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.supplyAsync(() -> awaitShortDelay(call, groupId, polls - 1), later)
                                .thenCompose(Function.identity()));
    }

    private static <T> CompletableFuture<T> thenRestore(Call call, String groupId, CompletableFuture<T> join) {
        return join.handle((joined, failure) -> alter(call, groupId, OpType.DELETE))
                .thenCompose(Function.identity())
                .handle((isRestored, failure) -> {
                    if (failure != null || !isRestored) {
                        log.warn(
                                "Cannot remove the temporary setting {}={} of group {}. The next deployment removes it.",
                                SETTING,
                                SHORT_DELAY_MS,
                                LogText.quoted(groupId));
                    }
                    return join;
                })
                .thenCompose(Function.identity());
    }

    private static CompletableFuture<Optional<DescribeConfigsResourceResult>> describe(Call call, String groupId) {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.GROUP.id())
                        .setResourceName(groupId)
                        .setConfigurationKeys(List.of(SETTING))));
        return GroupQueries.<DescribeConfigsResponseData>send(call, request, DESCRIBE_CONFIGS_VERSION)
                .thenApply(response -> response.results().stream()
                        .flatMap(result -> result.configs().stream())
                        .findFirst());
    }

    /** Returns whether the broker has accepted the change. */
    private static CompletableFuture<Boolean> alter(Call call, String groupId, OpType operation) {
        AlterConfigsResource group = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(groupId);
        group.configs()
                .add(new AlterableConfig()
                        .setName(SETTING)
                        .setConfigOperation(operation.id())
                        .setValue(String.valueOf(SHORT_DELAY_MS)));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(group);
        return GroupQueries.<IncrementalAlterConfigsResponseData>send(call, request, ALTER_CONFIGS_VERSION)
                .thenApply(response -> response.responses().get(0).errorCode() == Errors.NONE.code());
    }
}
