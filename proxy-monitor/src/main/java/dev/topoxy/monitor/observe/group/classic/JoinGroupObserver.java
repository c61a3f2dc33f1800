package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Rejoining;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.classic.AssignmentSummary;
import dev.topoxy.filters.group.classic.ClassicGroupDescription;
import dev.topoxy.filters.group.classic.MemberSubscription;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.classic.AssignmentDrafts.Draft;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the JoinGroup requests and responses on one connection, and reports that the member has joined, why it joined,
 * and with which subscription. If the member becomes the group's leader, this class also reads the subscriptions of all
 * members from the response.
 */
final class JoinGroupObserver implements FieldObserver {
    private static final FieldSelection.Builder JOIN_GROUP = FieldSelection.builder(ApiKeys.JOIN_GROUP);
    private static final Field GROUP = JOIN_GROUP.request("group_id");
    private static final Field SESSION_TIMEOUT = JOIN_GROUP.request("session_timeout_ms");
    private static final Field REBALANCE_TIMEOUT = JOIN_GROUP.request("rebalance_timeout_ms");
    private static final Field CLAIMED_MEMBER = JOIN_GROUP.request("member_id");
    private static final Field INSTANCE = JOIN_GROUP.request("group_instance_id");
    private static final Field TYPE = JOIN_GROUP.request("protocol_type");
    private static final Field OFFERS = JOIN_GROUP.request("protocols");
    private static final Field OFFERED_ASSIGNOR = JOIN_GROUP.request("protocols.name");
    private static final Field OFFERED_SUBSCRIPTION = JOIN_GROUP.request("protocols.metadata");
    private static final Field REASON = JOIN_GROUP.request("reason");

    private static final Field ERROR = JOIN_GROUP.response("error_code");
    private static final Field GENERATION = JOIN_GROUP.response("generation_id");
    private static final Field ASSIGNOR = JOIN_GROUP.response("protocol_name");
    private static final Field MEMBER = JOIN_GROUP.response("member_id");
    private static final Field OTHERS = JOIN_GROUP.response("members");
    private static final Field OTHER_MEMBER = JOIN_GROUP.response("members.member_id");
    private static final Field OTHER_SUBSCRIPTION = JOIN_GROUP.response("members.metadata");

    private static final FieldSelection SELECTION = JOIN_GROUP.build();

    /**
     * Limits the assignors that are read from one request. Real clients offer only a few. A request could list a huge
     * number at three bytes each, and reading each of them takes microseconds.
     */
    private static final int MAX_OFFERS = 16;

    private final MemberConnection connection;
    private final GroupRegistry groups;
    private final AssignmentDrafts drafts;

    /** Why the client is joining as a new member. Kept from its first request until its join succeeds. */
    private Optional<RebalanceTrigger> arrival = Optional.empty();

    /** The new member to which the coordinator has given an id in its last response. */
    private Optional<Origin> invited = Optional.empty();

    /** The hash code of the topics in the member's last subscription. */
    private int lastTopics;

    JoinGroupObserver(MemberConnection connection, GroupRegistry groups, AssignmentDrafts drafts) {
        this.connection = connection;
        this.groups = groups;
        this.drafts = drafts;
    }

    @Override
    public FieldSelection selection() {
        return SELECTION;
    }

    private static boolean isConsumer(Exchange exchange) {
        return exchange.textEquals(TYPE, ClassicGroupDescription.CONSUMER_TYPE)
                && MemberConnection.isObserved(exchange, GROUP);
    }

    private static boolean isRead(Field field, Exchange exchange) {
        return (!field.isInRequest() || exchange.number(OFFERS) <= MAX_OFFERS) && isConsumer(exchange);
    }

    @Override
    public void arrayStarted(Field array, Exchange exchange) {
        if (array == OFFERS) {
            drafts.remove(connection.id());
        } else if (exchange.number(OTHERS) > 0 && isConsumer(exchange)) {
            drafts.change(connection.id(), draft -> {
                draft.summary = Optional.of(new AssignmentSummary());
                draft.ledSince = groups.now();
            });
        }
    }

    @Override
    public void content(Field field, ByteBuf chunk, int from, int to, Exchange exchange) {
        if (isRead(field, exchange)) {
            drafts.change(connection.id(), draft -> draft.capture.append(chunk, from, to));
        }
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        if (!isRead(array, exchange)) {
            return;
        }
        drafts.change(connection.id(), draft -> {
            if (array == OFFERS) {
                // The subscriptions for several assignors only differ in their user data.
                draft.subscription = take(draft, exchange, OFFERED_SUBSCRIPTION, OFFERED_ASSIGNOR);
                draft.groupId = exchange.text(GROUP);
                draft.kind = MemberSubscription.kind(exchange.text(OFFERED_ASSIGNOR));
            } else {
                Optional<MemberSubscription> subscription = take(draft, exchange, OTHER_SUBSCRIPTION, ASSIGNOR);
                draft.summary.ifPresent(summary -> summary.add(exchange.text(OTHER_MEMBER), subscription));
            }
        });
    }

    private static Optional<MemberSubscription> take(
            Draft draft, Exchange exchange, Field subscription, Field assignor) {
        return draft.capture
                .take(exchange.number(subscription))
                .flatMap(bytes -> MemberSubscription.decode(bytes, MemberSubscription.kind(exchange.text(assignor))));
    }

    @Override
    public void requestEnded(Exchange exchange) {
        connection
                .acceptedAs(exchange.text(GROUP))
                .filter(member -> member.memberId().equals(exchange.text(CLAIMED_MEMBER)))
                .ifPresent(member -> groups.record(new Rejoining(member, stated(exchange))));
        invited.filter(member -> member.groupId().equals(exchange.text(GROUP))
                        && member.memberId().equals(exchange.text(CLAIMED_MEMBER))
                        && isConsumer(exchange))
                .ifPresent(member -> {
                    Draft draft = drafts.get(connection.id());
                    MemberSubscription subscription = draft.subscription.orElse(MemberSubscription.UNKNOWN);
                    groups.joining(member, join(exchange, draft.kind, RebalanceTrigger.STARTED, subscription));
                });
    }

    private RebalanceTrigger stated(Exchange exchange) {
        return connection.explain(JoinAndLeaveReasons.trigger(exchange.text(REASON)));
    }

    @Override
    public void responseEnded(Exchange exchange) {
        String groupId = exchange.text(GROUP);
        Errors error = Errors.forCode((short) exchange.number(ERROR));
        Draft draft = drafts.remove(connection.id());
        if (!isConsumer(exchange)) {
            if (error == Errors.NONE && MemberConnection.isObserved(exchange, GROUP)) {
                groups.ignore(groupId);
            }
            return;
        }
        if (exchange.text(CLAIMED_MEMBER).isEmpty()) {
            boolean wasMember = connection.hasBeenMemberOf(groupId) || stated(exchange) == RebalanceTrigger.RETURNED;
            arrival = Optional.of(wasMember ? RebalanceTrigger.RETURNED : RebalanceTrigger.STARTED);
        }
        invited = error == Errors.MEMBER_ID_REQUIRED
                ? Optional.of(connection.origin(groupId, exchange.text(MEMBER)))
                : Optional.empty();
        if (error != Errors.NONE) {
            connection.rejected(connection.origin(groupId, exchange.text(CLAIMED_MEMBER)), error);
            return;
        }
        joined(exchange, draft.subscription.filter(any -> draft.groupId.equals(groupId)));
        if (draft.summary.isPresent()) {
            drafts.change(connection.id(), next -> {
                next.groupId = groupId;
                next.summary = draft.summary;
                next.ledSince = draft.ledSince;
            });
        }
    }

    private void joined(Exchange exchange, Optional<MemberSubscription> sent) {
        MemberSubscription subscription = sent.orElse(MemberSubscription.UNKNOWN);
        Origin origin = connection.origin(exchange.text(GROUP), exchange.text(MEMBER));
        boolean wasMember = connection.acceptedAs(origin.groupId()).equals(Optional.of(origin));
        RebalanceTrigger trigger = arrival.filter(any -> !wasMember).orElseGet(() -> stated(exchange));
        int topics = subscription.topics().hashCode();
        if (trigger == RebalanceTrigger.UNKNOWN && subscription.requestsShutdown()) {
            trigger = RebalanceTrigger.SHUTDOWN_REQUESTED;
        } else if (trigger == RebalanceTrigger.UNKNOWN
                && wasMember
                && sent.isPresent()
                && lastTopics != 0
                && topics != lastTopics) {
            trigger = RebalanceTrigger.SUBSCRIPTION_CHANGED;
        } else if (wasMember && trigger.isArrival()) {
            trigger = RebalanceTrigger.UNKNOWN;
        }
        arrival = Optional.empty();
        lastTopics = sent.isPresent() ? topics : 0;
        Join join = join(exchange, MemberSubscription.kind(exchange.text(ASSIGNOR)), trigger, subscription);
        int generation = (int) exchange.number(GENERATION);
        connection.accepted(new Accepted(
                origin, generation, Optional.of(join), Optional.empty(), Optional.empty(), Optional.empty()));
    }

    private Join join(Exchange exchange, GroupKind kind, RebalanceTrigger trigger, MemberSubscription subscription) {
        var profile = subscription.profile(Optional.of(exchange.text(INSTANCE)).filter(id -> !id.isEmpty()));
        if (kind == GroupKind.STREAMS) {
            profile = profile.withClientVersion(connection.softwareVersion());
        }
        Optional<Duration> session = Optional.of(Duration.ofMillis(exchange.number(SESSION_TIMEOUT)));
        Optional<Duration> rebalance = exchange.has(REBALANCE_TIMEOUT)
                ? Optional.of(Duration.ofMillis(exchange.number(REBALANCE_TIMEOUT)))
                : session;
        return new Join(kind, trigger, profile, Optional.empty(), session, rebalance, subscription.ownsPartitions());
    }
}
