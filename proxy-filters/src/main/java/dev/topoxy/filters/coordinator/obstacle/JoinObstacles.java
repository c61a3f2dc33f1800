package dev.topoxy.filters.coordinator.obstacle;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.classic.MemberSubscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the groups whose last join through this proxy cannot lead to a description: the broker has refused it, or
 * it has used the classic protocol. Thread-safe.
 *
 * <p>This feature names no {@link #observedApis}, because an explanation is no reason to keep clients from newer
 * versions.
 */
public final class JoinObstacles implements Feature {

    /** A sidecar serves a few groups. Clients can name any number, so only the latest are kept. */
    static final int MAX_GROUPS = 16;

    /** An application id is part of topic names, which cannot be longer. */
    private static final int MAX_ID_LENGTH = 249;

    /** The explanation for each group, oldest first. Guarded by this object. */
    private final Map<String, String> byGroup = new LinkedHashMap<>();

    private volatile boolean hasSeenMember;

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(
                MessageObserver.of(ApiKeys.FIND_COORDINATOR, this::onFindCoordinator),
                MessageObserver.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, this::onHeartbeat),
                new ClassicJoins());
    }

    /** Returns the explanation and the fix for each group, sorted by its id. */
    synchronized Map<String, String> byGroup() {
        return new TreeMap<>(byGroup);
    }

    /** Returns whether a member has ever joined with the streams protocol. */
    boolean hasSeenMember() {
        return hasSeenMember;
    }

    /** A client without any ACL for its group fails here, and never sends a join. */
    private void onFindCoordinator(FindCoordinatorRequestData request, FindCoordinatorResponseData response) {
        if (response.coordinators().isEmpty()) {
            onCoordinator(request.key(), response.errorCode());
        }
        response.coordinators().stream().limit(MAX_GROUPS).forEach(each -> onCoordinator(each.key(), each.errorCode()));
    }

    private synchronized void onCoordinator(String groupId, short error) {
        if (error == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
            remember(groupId, accessDenied(groupId));
        } else if (error == Errors.NONE.code() && byGroup.containsKey(groupId)) {
            // Any other obstacle stays, because finding a coordinator needs fewer rights than a join.
            byGroup.remove(groupId, accessDenied(groupId));
        }
    }

    static String usesClassicProtocol(String groupId) {
        return "Group " + LogText.quoted(groupId) + " uses the classic protocol, which sends no description."
                + " Switch to Kafka Streams 4.4 with `group.protocol=streams`, as docs/sidecars.md describes,"
                + " or run `topoxy publish-topology --running`.";
    }

    private static String accessDenied(String groupId) {
        return "The broker has denied a client all access to group " + LogText.quoted(groupId) + ". "
                + fix(Errors.GROUP_AUTHORIZATION_FAILED);
    }

    private void onHeartbeat(StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        if (request.memberEpoch() != 0) {
            return;
        }
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE) {
            hasSeenMember = true;
            forget(request.groupId());
        } else if (!(error.exception() instanceof RetriableException)) {
            String fix = error == Errors.INVALID_REQUEST && request.instanceId() != null
                    ? "If the brokers are older than Kafka 4.4, remove `group.instance.id`."
                    : fix(error);
            refused(request.groupId(), error, response.errorMessage(), fix);
        }
    }

    private static String fix(Errors error) {
        return switch (error) {
            case GROUP_AUTHORIZATION_FAILED -> "Grant the application's user Read on the group.";
            case TOPIC_AUTHORIZATION_FAILED -> "Grant the application's user access to all topics of its topology.";
            case UNSUPPORTED_VERSION ->
                "The brokers need Kafka 4.2 and `streams.version=1`. Check them with `topoxy doctor`.";
            case GROUP_ID_NOT_FOUND ->
                "If the group has members with another protocol, switch as docs/deploying.md describes.";
            case GROUP_MAX_SIZE_REACHED ->
                "Run fewer stream threads, or raise `group.streams.max.size` of the brokers.";
            default -> "Correct that, and restart the application. For a changed topology, see docs/deploying.md.";
        };
    }

    private void refused(String groupId, Errors error, @Nullable String message, String fix) {
        remember(
                groupId,
                "The broker has refused a client of group " + LogText.quoted(groupId) + " with " + error
                        + (message == null ? "" : ": " + LogText.quoted(message)) + ". " + fix);
    }

    private synchronized void remember(String groupId, String text) {
        if (groupId.length() > MAX_ID_LENGTH) {
            return;
        }
        byGroup.remove(groupId);
        byGroup.put(groupId, text);
        if (byGroup.size() > MAX_GROUPS) {
            byGroup.remove(byGroup.keySet().iterator().next());
        }
    }

    private synchronized void forget(String groupId) {
        byGroup.remove(groupId);
    }

    /** Reads single fields, because the leader's response has the subscriptions of all members. */
    private final class ClassicJoins implements FieldObserver {

        /** Only loaded at the first JoinGroup request, which most sidecars never get. */
        private static final class Fields {
            static final Field GROUP = Field.inRequest(ApiKeys.JOIN_GROUP, "group_id");
            static final Field ERROR = Field.inResponse(ApiKeys.JOIN_GROUP, "error_code");
            static final Field ASSIGNOR = Field.inResponse(ApiKeys.JOIN_GROUP, "protocol_name");
            static final FieldSelection ALL = FieldSelection.of(GROUP, ERROR, ASSIGNOR);
        }

        @Override
        public ApiKeys apiKey() {
            return ApiKeys.JOIN_GROUP;
        }

        @Override
        public FieldSelection selection() {
            return Fields.ALL;
        }

        @Override
        public void responseEnded(Exchange exchange) {
            String groupId = exchange.text(Fields.GROUP);
            Errors error = Errors.forCode((short) exchange.number(Fields.ERROR));
            switch (error) {
                case NONE -> joined(groupId, MemberSubscription.kind(exchange.text(Fields.ASSIGNOR)));
                case GROUP_AUTHORIZATION_FAILED -> refused(groupId, error, null, fix(error));
                case INCONSISTENT_GROUP_PROTOCOL ->
                    refused(
                            groupId,
                            error,
                            null,
                            "This client uses the classic protocol. Give all members the same `group.protocol` and assignor.");
                default -> {}
            }
        }

        private void joined(String groupId, GroupKind kind) {
            if (kind == GroupKind.STREAMS) {
                remember(groupId, usesClassicProtocol(groupId));
            } else {
                forget(groupId);
            }
        }
    }
}
