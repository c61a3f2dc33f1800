package dev.topoxy.filters.fleet;

import dev.topoxy.core.limit.BoundedInput;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.kafka.FleetTopic;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.group.GroupView;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Membership;
import dev.topoxy.filters.telemetry.MetricsExchange;
import dev.topoxy.filters.telemetry.VerifiedClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.common.Uuid;
import org.slf4j.LoggerFactory;

/**
 * The members of all groups of a cluster, as this proxy and others see them. Proxies with the same {@code kafka} store
 * regularly send each other a summary of each group: its members, tasks and rebalances, and the metrics of its clients.
 * A summary replaces the previous one of the same proxy, and expires if no other follows. The proxies also send each
 * other their {@link VerifiedClients}.
 *
 * <p>Summaries may contain anything, because others can write to the topic as well. They are ignored if too much of the
 * heap share for metrics would be in use. Thread-safe.
 */
public final class Fleet implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Fleet.class), Duration.ofHours(1));

    /** Version of the format of summaries. Proxies ignore summaries of other versions. */
    private static final byte VERSION = 1;

    /** First byte of a message with the fingerprints of verified clients. Such a message belongs to no group. */
    private static final byte CLIENTS = -1;

    private static final int CLIENTS_PER_MESSAGE = 1_000;

    /** Size of the first byte of a message and the id of its proxy. */
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

    private static final int INTERVALS_TO_EXPIRY = 3;
    private static final int BYTES_PER_SUMMARY = 200;

    /** Time for which an expired summary is kept. Until then, the broker has reassigned the tasks of dead members. */
    private static final Duration TAKEOVER = Duration.ofSeconds(90);

    private static final long CLOSE_TIMEOUT_MS = 1_000;

    /**
     * What another proxy has seen of a group.
     *
     * @param bytes heap size of the membership
     * @param allBytes heap size including the metrics, which are stored elsewhere
     */
    private record Seen(Membership membership, long receivedNanos, long bytes, long allBytes) {}

    /** Identifies this proxy until it restarts. */
    private final Uuid self = Uuid.randomUuid();

    private final GroupRegistry groups;
    private final Optional<MetricsExchange> metrics;
    private final HeapShare share;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Duration interval;
    private final Duration retention;

    /** What other proxies have seen, by group and proxy. */
    private final BoundedMap<String, Map<Uuid, Seen>> elsewhere;

    private Optional<FleetTopic> topic = Optional.empty();
    private Optional<ScheduledExecutorService> sender = Optional.empty();
    private volatile boolean joined;

    /** Time of the last summary in the topic, which may be from this proxy. */
    private volatile long lastReceivedNanos;

    /** Time of the last summary that could not be used. */
    private volatile long lastIgnoredNanos;

    /**
     * Creates a fleet that consists only of this proxy, until {@link #join} is called.
     *
     * @param groups groups whose members use this proxy
     * @param metrics metrics of their clients; empty if this proxy does not request any
     * @param interval time between two summaries of a group, which must be similar for all proxies
     * @param share heap share for the summaries of other proxies
     * @param clock clock of {@code groups}
     */
    public Fleet(
            GroupRegistry groups,
            Optional<MetricsExchange> metrics,
            Duration interval,
            HeapShare share,
            LongSupplier nanoTime,
            InstantSource clock) {
        this.groups = groups;
        this.metrics = metrics;
        this.share = share;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.interval = interval;
        this.retention = interval.multipliedBy(INTERVALS_TO_EXPIRY).plus(TAKEOVER);
        this.lastReceivedNanos = nanoTime.getAsLong() - retention.toNanos();
        this.lastIgnoredNanos = lastReceivedNanos;
        this.elsewhere = new BoundedMap<>(
                share,
                (groupId, proxies) ->
                        proxies.values().stream().mapToLong(Seen::bytes).sum(),
                retention,
                nanoTime);
    }

    /** Creates a fleet that consists only of this proxy. */
    public static Fleet of(GroupRegistry groups) {
        return new Fleet(
                groups,
                Optional.empty(),
                Duration.ZERO,
                HeapShare.ofBytes(0),
                System::nanoTime,
                InstantSource.system());
    }

    /**
     * Starts to exchange summaries with the proxies that use the same store.
     *
     * @param storeConfig settings of the {@code kafka} store
     * @param clusterServers bootstrap servers of the cluster
     */
    public void join(String clusterName, Map<String, ?> storeConfig, String clusterServers) {
        joined = true;
        topic = FleetTopic.open(storeConfig, clusterServers, this::receive);
        topic.ifPresent(opened -> {
            ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(task -> {
                Thread thread = new Thread(task, "fleet-" + clusterName);
                thread.setDaemon(true);
                return thread;
            });
            executor.scheduleWithFixedDelay(
                    () -> send(opened), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
            sender = Optional.of(executor);
        });
    }

    /** Returns the groups whose members use this proxy. */
    public GroupRegistry groups() {
        return groups;
    }

    /** Returns the ids of all groups that have sent heartbeats to this proxy or another one recently. */
    public Set<String> groupIds() {
        Set<String> ids = idsHere();
        elsewhere.entries().stream()
                .filter(group -> group.getValue().values().stream()
                        .anyMatch(seen -> isCurrent(seen) && !seen.membership().equals(Membership.NONE)))
                .forEach(group -> ids.add(group.getKey()));
        return ids;
    }

    private Set<String> idsHere() {
        return groups.view().map(GroupView::groupId).collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the members and rebalances of a group, as all proxies see them. */
    public Membership membership(String groupId) {
        Membership here = groups.membership(groupId).orElse(Membership.NONE);
        List<Membership> parts = new ArrayList<>(List.of(here));
        seenElsewhere(groupId).values().stream()
                .filter(this::isCurrent)
                .map(Seen::membership)
                .forEach(parts::add);
        return parts.size() == 1 ? here : Membership.of(parts);
    }

    /**
     * Returns whether a member can be part of a group, as far as the heartbeats at all proxies show. Returns true if
     * summaries are missing, because a client may send its heartbeats and its metrics through different proxies.
     */
    public boolean mayHaveMember(String groupId, String memberId) {
        boolean mayBeHere = groups.mayHaveMember(groupId, memberId);
        if (!isRecent(lastReceivedNanos)) {
            return joined || mayBeHere;
        }
        if (isRecent(lastIgnoredNanos) || (mayBeHere && groups.hasMembers(groupId))) {
            return true;
        }
        List<String> others = seenElsewhere(groupId).values().stream()
                .filter(this::isCurrent)
                .flatMap(seen -> seen.membership().members().stream())
                .map(Member::id)
                .toList();
        return others.isEmpty() ? mayBeHere : others.contains(memberId);
    }

    private boolean isCurrent(Seen seen) {
        return isRecent(seen.receivedNanos());
    }

    private boolean isRecent(long nanos) {
        return nanoTime.getAsLong() - nanos <= interval.toNanos() * INTERVALS_TO_EXPIRY;
    }

    /** Sends the verified clients and a summary of each group, until a message cannot be sent. */
    private void send(FleetTopic opened) {
        try {
            for (byte[] message : clientMessages()) {
                if (!opened.send("", message)) {
                    return;
                }
            }
            Set<String> ids = idsHere();
            metrics.ifPresent(exchange -> ids.addAll(exchange.groupIds()));
            for (String groupId : ids) {
                recordLostMembers(groupId);
                Optional<byte[]> summary = summary(groupId);
                if (summary.isPresent() && !opened.send(groupId, summary.get())) {
                    return;
                }
            }
        } catch (IOException | RuntimeException e) {
            log.warn("send", "Could not summarize the members and metrics of a group. Trying again.", e);
        }
    }

    /** Returns messages with the clients that this proxy has verified. */
    private List<byte[]> clientMessages() {
        List<Long> all =
                metrics.map(exchange -> exchange.clients().fingerprints()).orElse(List.of());
        List<byte[]> messages = new ArrayList<>();
        for (int first = 0; first < all.size(); first += CLIENTS_PER_MESSAGE) {
            List<Long> part = all.subList(first, Math.min(all.size(), first + CLIENTS_PER_MESSAGE));
            ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + part.size() * Long.BYTES);
            message.put(header(CLIENTS));
            part.forEach(message::putLong);
            messages.add(message.array());
        }
        return messages;
    }

    private byte[] header(byte format) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .put(format)
                .putLong(self.getMostSignificantBits())
                .putLong(self.getLeastSignificantBits())
                .array();
    }

    /** Records the removal of members that have disappeared together with their proxy, such as a sidecar. */
    void recordLostMembers(String groupId) {
        List<Member> silent = seenElsewhere(groupId).values().stream()
                .filter(seen -> !isCurrent(seen))
                .flatMap(seen -> seen.membership().members().stream())
                .toList();
        if (!silent.isEmpty()) {
            Membership current = membership(groupId);
            silent.stream()
                    .filter(current::hasReplaced)
                    .forEach(member -> groups.removedElsewhere(groupId, member, current.members()));
        }
    }

    /** Returns this proxy's summary of a group, or empty if there is nothing to report. */
    Optional<byte[]> summary(String groupId) throws IOException {
        Membership membership = groups.membership(groupId).orElse(Membership.NONE);
        if (membership.members().isEmpty() && membership.rebalances().isEmpty() && !hasReports(groupId)) {
            return Optional.empty();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(header(VERSION));
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            MembershipCodec.write(membership, clock.instant(), out);
            out.writeBoolean(metrics.isPresent());
            if (metrics.isPresent()) {
                metrics.get().write(groupId, out);
            }
        }
        return Optional.of(bytes.toByteArray());
    }

    private boolean hasReports(String groupId) {
        return metrics.filter(exchange -> exchange.hasReports(groupId)).isPresent();
    }

    /** Handles a message that another proxy, or anyone else, has written. */
    void receive(String groupId, byte[] message) {
        lastReceivedNanos = nanoTime.getAsLong();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(message);
            byte format = bytes.get();
            if (format != VERSION && format != CLIENTS) {
                lastIgnoredNanos = nanoTime.getAsLong();
                return;
            }
            Uuid proxy = new Uuid(bytes.getLong(), bytes.getLong());
            if (proxy.equals(self) || proxy.equals(Uuid.ZERO_UUID)) {
                return;
            }
            if (format == CLIENTS) {
                metrics.ifPresent(exchange -> readClients(bytes, exchange.clients()));
            } else {
                try (InflaterInputStream inflated = new InflaterInputStream(
                        new ByteArrayInputStream(message, bytes.position(), bytes.remaining()))) {
                    read(groupId, proxy, new BoundedInput(inflated, freeBytes(groupId, proxy)));
                }
            }
        } catch (IOException | RuntimeException e) {
            lastIgnoredNanos = nanoTime.getAsLong();
            log.warn("receive", "Ignored the summary of a group from another proxy: {}", e.toString());
        }
    }

    private static void readClients(ByteBuffer fingerprints, VerifiedClients clients) {
        for (int i = 0; i < CLIENTS_PER_MESSAGE && fingerprints.hasRemaining(); i++) {
            clients.addFromOtherProxy(fingerprints.getLong());
        }
    }

    /** Returns how much heap a summary may use. Groups that also have clients at this proxy may use more. */
    private long freeBytes(String groupId, Uuid proxy) {
        boolean isUsedHere = groups.membership(groupId).isPresent() || hasReports(groupId);
        long maxUsed = share.capacity() / (isUsedHere ? 2 : 4);
        metrics.ifPresent(exchange -> exchange.makeRoom(groupId, maxUsed));
        Seen replaced = seenElsewhere(groupId).get(proxy);
        return maxUsed - share.used() + (replaced == null || !isCurrent(replaced) ? 0 : replaced.allBytes());
    }

    private Map<Uuid, Seen> seenElsewhere(String groupId) {
        return Objects.requireNonNullElse(elsewhere.get(groupId), Map.of());
    }

    private void read(String groupId, Uuid proxy, BoundedInput in) throws IOException {
        in.allocate(BYTES_PER_SUMMARY + HeapSize.of(groupId));
        Membership membership = MembershipCodec.read(in, clock.instant());
        long bytes = in.heapBytes();
        if (in.readBoolean() && metrics.isPresent()) {
            metrics.get().read(groupId, proxy, in);
        }
        Seen seen = new Seen(membership, nanoTime.getAsLong(), bytes, in.heapBytes());
        Map<Uuid, Seen> unused = elsewhere.compute(groupId, known -> {
            Map<Uuid, Seen> proxies = new HashMap<>(known == null ? Map.of() : known);
            proxies.values().removeIf(other -> seen.receivedNanos() - other.receivedNanos() > retention.toNanos());
            proxies.put(proxy, seen);
            return proxies;
        });
        groups.seenElsewhere(groupId, membership.members());
    }

    /** Stops the exchange. Sends last summaries, so that members that have just left do not count as lost. */
    @Override
    public void close() {
        sender.filter(executor -> !executor.isShutdown()).ifPresent(executor -> {
            CompletableFuture.runAsync(() -> topic.ifPresent(this::send), executor)
                    .completeOnTimeout(null, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .join();
            executor.shutdownNow();
        });
        topic.ifPresent(FleetTopic::close);
    }
}
