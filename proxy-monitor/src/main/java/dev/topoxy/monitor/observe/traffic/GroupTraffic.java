package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Status;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.observe.traffic.TopicUse.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the used topics, errors, throttling, transactions and heartbeats of one application at this proxy. A client
 * whose application is not known yet gets its own instance of this class. Thread-safe. The methods that run for every
 * Fetch and Produce take no lock and allocate nothing, unless they record something new.
 */
final class GroupTraffic {
    private static final int MAX_INSTANCES = 100;
    private static final Duration INSTANCE_EXPIRY = Duration.ofMinutes(30);

    /**
     * A running instance sends a heartbeat within this time. An instance that dies of an error sends its last heartbeat
     * within this time of the error.
     */
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    private final UsedTopics topics;
    private final FailureLog failures;
    private final Map<String, TrackedInstance> instances = new HashMap<>();
    private final Map<Operation, Throttling> throttling = new EnumMap<>(Operation.class);

    /**
     * Triggers a new measurement of this object's heap size. Never call it while holding this object's lock, because
     * the measurement takes that lock.
     */
    private final transient Runnable grown;

    private Transactions transactions = Transactions.NONE;
    private @Nullable Instant lastAssigned;
    private @Nullable Instant unassignedSince;
    private volatile long lastActive;
    private volatile Optional<TopicUse.Subscription> subscription = Optional.empty();

    GroupTraffic(int maxTopics, int maxFailures, Runnable grown) {
        this.topics = new UsedTopics(maxTopics);
        this.failures = new FailureLog(maxFailures);
        this.grown = grown;
    }

    void used(String topic, Kind kind, long now) {
        if (!topics.renew(topic, kind, now)) {
            synchronized (this) {
                topics.add(topic, kind, now);
            }
            grown.run();
        }
    }

    /** Records the topics that a member has named in its join. */
    void joined(MemberEvent.Origin member, List<String> inputs, Instant now) {
        inputs.forEach(topic -> used(topic, Kind.SUBSCRIBED, now.toEpochMilli()));
        synchronized (this) {
            topics.joined(inputs, now.toEpochMilli());
        }
        // Only these two protocols fix the topics at the join. In the others, any heartbeat can change the topics.
        if (member.protocol() == Protocol.CLASSIC || member.protocol() == Protocol.STREAMS) {
            subscription = Optional.of(new TopicUse.Subscription(
                    member.memberId(),
                    inputs.stream().filter(topics::isSubscribed).toList(),
                    now));
            grown.run();
        }
    }

    boolean isSubscribed(String topic) {
        return topics.isSubscribed(topic);
    }

    /** Records that a client has got a response. */
    void active(ClientRole role, long now) {
        lastActive = now;
        if (role == ClientRole.ADMIN) {
            topics.adminSeen(now);
        }
    }

    long lastActive() {
        return lastActive;
    }

    void failed(Failure failure) {
        boolean more;
        synchronized (this) {
            more = failures.add(failure);
        }
        grownIf(more);
    }

    boolean isFailing(Operation operation, String topic, int partition) {
        return failures.isFailing(operation, topic, partition);
    }

    /** Records that an operation has worked for a user. Only call it if the operation {@link #isFailing}. */
    void succeeded(Operation operation, String topic, int partition, String user, Instant now) {
        synchronized (this) {
            failures.succeeded(
                    each -> FailureLog.matches(each, operation, topic, partition)
                            && each.source().user().equals(user),
                    now);
        }
        grown.run();
    }

    /**
     * Takes note of the errors and input topics that other proxies have seen. They are not passed on to other proxies
     * as observations of this proxy.
     */
    void learn(GroupErrors errors, Collection<String> inputs, TopicNames names) {
        boolean more;
        synchronized (this) {
            more = failures.await(errors.failures());
            for (String input : inputs) {
                more |= topics.subscribedElsewhere(input);
            }
            errors.lastAssigned().ifPresent(time -> topics.assigned(names, time.toEpochMilli()));
        }
        grownIf(more);
    }

    /** Takes note of an input that no request has named here, so that its number of partitions is reported. */
    void learnInput(String input) {
        boolean more;
        synchronized (this) {
            more = topics.subscribedElsewhere(input);
        }
        grownIf(more);
    }

    synchronized void throttled(Throttling delay) {
        throttling.merge(delay.operation(), delay, Throttling::then);
    }

    void committed(String transactionalId, Instant now) {
        boolean isNewProducer;
        synchronized (this) {
            isNewProducer = !transactions.lastCommits().containsKey(transactionalId);
            transactions = transactions.withCommit(transactionalId, now);
        }
        grownIf(isNewProducer);
    }

    void usesProducer(String transactionalId) {
        synchronized (this) {
            transactions = transactions.withProducer(transactionalId);
        }
        grown.run();
    }

    void aborted(Transactions.Abort abort) {
        synchronized (this) {
            transactions = transactions.with(abort);
        }
        grown.run();
    }

    /**
     * Records a join or heartbeat of a member. Returns when the member's instance was last seen before, if ever.
     *
     * @param joining what the member says about itself, if it joins
     */
    Optional<Instant> alive(Failure.Source member, Client client, Optional<Profile> joining, Instant now) {
        Optional<Instant> before;
        synchronized (this) {
            TrackedInstance instance = instances.get(member.instance());
            before = Optional.ofNullable(instance).map(TrackedInstance::seen);
            if (instance == null) {
                dropOldInstances(now);
                String name = Member.instance(client, joining.orElse(Profile.UNKNOWN));
                instance = new TrackedInstance(new InstanceHeartbeats(
                        member, client.id(), name, now, now, Optional.empty(), joining.isEmpty()));
                instances.put(member.instance(), instance);
            } else if (joining.isPresent()) {
                instance.joined(Member.instance(client, joining.get()), now);
            } else {
                instance.heartbeat(now);
            }
            // Anyone can fail to log in or to join in an application's name. A running member shows that such errors
            // are harmless, so end them.
            failures.change(instance.view()::isLikeClientOf, Failure::succeeded);
        }
        grownIf(before.isEmpty());
        return before;
    }

    private List<InstanceHeartbeats> heartbeats() {
        return instances.values().stream().map(TrackedInstance::view).toList();
    }

    /**
     * Drops instances that have expired or exceed the limit. Always keeps the instance with the latest steady run,
     * because that run proves that older failures are over.
     */
    private void dropOldInstances(Instant now) {
        List<InstanceHeartbeats> old = new ArrayList<>(heartbeats());
        old.stream()
                .filter(each -> each.steady().isPresent())
                .max(Comparator.comparing(each -> each.steady().orElseThrow().to()))
                .ifPresent(old::remove);
        old.sort(Comparator.comparing(InstanceHeartbeats::seen));
        for (InstanceHeartbeats each : old) {
            if (instances.size() >= MAX_INSTANCES || each.seen().isBefore(now.minus(INSTANCE_EXPIRY))) {
                instances.remove(each.instance());
            }
        }
    }

    /** Records what the coordinator has told a member about its assignment. */
    void assignmentChanged(MemberEvent.Accepted event, Failure.Source member, TopicNames names, Instant now) {
        List<Status> statuses = event.statuses().orElse(List.of());
        boolean more = false;
        synchronized (this) {
            if (event.assignment().isPresent() || event.statuses().isPresent()) {
                unassignedSince = null;
            } else if (event.join().isPresent() && unassignedSince == null) {
                unassignedSince = now;
            }
            if (event.assignment().isPresent() && statuses.isEmpty()) {
                lastAssigned = now;
                topics.assigned(names, now.toEpochMilli());
            }
            // A shutdown status replaces the status that caused the shutdown, so it does not show that the cause is
            // over.
            if (event.statuses().isPresent() && !has(statuses, Status.Kind.SHUTDOWN_APPLICATION.name())) {
                failures.change(
                        each -> each.operation() == Operation.ASSIGNMENT && !has(statuses, each.error()),
                        Failure::succeeded);
            } else if (event.statuses().isEmpty()) {
                failures.change(
                        each -> each.operation() == Operation.ASSIGNMENT
                                && each.source().equals(member),
                        each -> each.then(Failure.of(each.target(), each.error(), each.message(), member, now)));
            }
            Failure.Target target = Failure.Target.of(Operation.ASSIGNMENT, "");
            for (Status status : statuses) {
                more |= failures.add(Failure.of(target, status.kind().name(), status.detail(), member, now));
            }
        }
        grownIf(more);
    }

    private static boolean has(List<Status> statuses, String kind) {
        return statuses.stream().anyMatch(status -> status.kind().name().equals(kind));
    }

    private void grownIf(boolean more) {
        if (more) {
            grown.run();
        }
    }

    /** Returns whether a client of the same kind, at the address of a failure, has joined after a time. */
    synchronized boolean hasJoinedAfter(ClientName client, Failure failure, Instant time) {
        return heartbeats().stream()
                .anyMatch(
                        each -> each.source().address().equals(failure.source().address())
                                && each.joined().isAfter(time)
                                && ClientName.of(each.clientId()).isStreams() == client.isStreams());
    }

    /**
     * Returns whether the instance that got an error stopped its heartbeats at about that time, or has joined again
     * since.
     */
    synchronized boolean hasEndedAt(Failure failure, Instant now) {
        TrackedInstance instance = instances.get(failure.source().instance());
        return instance != null
                && now.isAfter(failure.first().plus(HEARTBEAT.multipliedBy(2)))
                && (instance.view().hasJoinedAfter(failure.first())
                        || Duration.between(instance.seen(), failure.first())
                                        .abs()
                                        .compareTo(HEARTBEAT)
                                < 0);
    }

    synchronized List<Failure> failures() {
        return failures.all();
    }

    synchronized TopicUse topicUse(TopicNames names, long now) {
        return topics.snapshot(names, subscription, now);
    }

    synchronized GroupErrors errors() {
        return new GroupErrors(
                failures.all(),
                List.copyOf(throttling.values()),
                transactions,
                heartbeats(),
                Optional.ofNullable(lastAssigned),
                Optional.ofNullable(unassignedSince),
                failures.successes());
    }
}
