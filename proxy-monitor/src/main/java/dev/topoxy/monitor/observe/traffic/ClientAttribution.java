package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group, and so the application, that a client connection belongs to. Most requests, such as Fetch and
 * Produce, name no group, so the client is compared with the known members. A member is known once the broker's group
 * coordinator has accepted it. A consumer that assigns its partitions itself is known once its commit was accepted.
 *
 * <p>A client belongs to a member's group if both have the same user, and their client ids name the same process. The
 * client must also have the same address as the member, unless the client id contains a random process id. A client
 * that matches several groups belongs to none.
 *
 * <p>For example, {@code shop-StreamThread-1-consumer} at 10.0.0.5 is a member of the group {@code orders}. Then
 * {@code shop-StreamThread-2-producer} of the same user belongs to {@code orders} if it connects from 10.0.0.5, but not
 * from 10.0.0.6.
 *
 * <p>Members are remembered after they have left, because the most important errors make a client leave its group.
 * Thread-safe; no method blocks.
 */
public final class ClientAttribution {
    private static final Duration EXPIRY = Duration.ofDays(1);

    /**
     * If another group starts to use a client name, the former group loses its claim to that name after this time
     * without a renewal. The time is longer than a restart takes.
     */
    private static final long HANDOVER_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * A claim's entry is marked as used once in this period, which is enough to keep it from eviction. Each mark reorders
     * the entries, which the garbage collector then has to scan.
     */
    private static final long MARK_NANOS = Duration.ofMinutes(1).toNanos();

    private static final int MAX_GROUPS_PER_KEY = 32;

    /** How closely a client resembles a member. */
    enum Match {
        SAME_PROCESS,
        /** A restarted process, whose random id may have changed. */
        SAME_HOST,
        /** A process that may have replaced the member on another host. */
        SAME_NAME,
        /**
         * A consumer that calls {@code assign()}, and whose client id contains its group id. It matches on any host.
         */
        SAME_READER
    }

    /** The properties that matching clients have in common. The address is empty if it may differ. */
    record Key(Match match, String user, boolean streams, String name, String address) {
        static Key of(Match match, ClientName name, Failure.Source source) {
            boolean anyAddress = match == Match.SAME_NAME
                    || match == Match.SAME_READER
                    || (match == Match.SAME_PROCESS && name.isUnique());
            String id = match == Match.SAME_PROCESS ? name.process() : name.stem();
            return new Key(match, source.user(), name.isStreams(), id, anyAddress ? "" : source.address());
        }
    }

    /** A group's claim to a key, and when it was last renewed. */
    private record Claim(String groupId, AtomicLong nanos) {}

    private final BoundedMap<Key, List<Claim>> claims;
    private final LongSupplier nanoTime;

    /** Changes whenever the group of any client may have changed. */
    private final AtomicInteger version = new AtomicInteger();

    public ClientAttribution(HeapShare share, LongSupplier nanoTime) {
        this.claims = BoundedMap.firstCome(share, EXPIRY, nanoTime, (key, known) -> groupIds(known));
        this.nanoTime = nanoTime;
    }

    /** Records that a coordinator has accepted a client as a member. */
    void accepted(String groupId, ClientName name, Failure.Source member) {
        claim(groupId, name, member, List.of(Match.SAME_PROCESS, Match.SAME_HOST, Match.SAME_NAME));
    }

    /**
     * Records that a group coordinator has accepted a commit from a consumer that calls {@code assign()}. If that
     * consumer moves to another host, it may fetch there for minutes before it commits. So if its client id contains
     * the group id, as in Flink, the client id is matched on any host.
     */
    void committed(String groupId, ClientName name, Failure.Source reader) {
        accepted(groupId, name, reader);
        if (name.process().contains(groupId)) {
            claim(groupId, name, reader, List.of(Match.SAME_READER));
        }
    }

    private void claim(String groupId, ClientName name, Failure.Source member, List<Match> matches) {
        long now = nanoTime.getAsLong();
        for (Match match : matches) {
            Key key = Key.of(match, name, member);
            List<Claim> present = claims.get(key);
            if (present != null && present.size() == 1 && present.get(0).groupId.equals(groupId)) {
                // The usual case, which needs no new objects.
                long renewedAt = present.get(0).nanos.getAndSet(now);
                if (renewedAt / MARK_NANOS != now / MARK_NANOS) {
                    claims.use(key);
                }
                continue;
            }
            List<String> before = groups(key);
            claims.compute(
                    key, known -> renewed(known == null ? List.of() : known, new Claim(groupId, new AtomicLong(now))));
            if (!before.contains(groupId) || groups(key).size() != before.size()) {
                version.incrementAndGet();
            }
        }
    }

    private static List<Claim> renewed(List<Claim> known, Claim claim) {
        List<Claim> renewed = new ArrayList<>(List.of(claim));
        for (Claim other : known) {
            boolean recent = claim.nanos.get() - other.nanos.get() < HANDOVER_NANOS;
            if (recent && !other.groupId.equals(claim.groupId) && renewed.size() < MAX_GROUPS_PER_KEY) {
                renewed.add(other);
            }
        }
        return List.copyOf(renewed);
    }

    /** Returns the groups that have had a member with this key. */
    List<String> groups(Key key) {
        List<Claim> known = claims.get(key);
        return known == null ? List.of() : groupIds(known);
    }

    private static List<String> groupIds(List<Claim> claims) {
        return claims.stream().map(Claim::groupId).toList();
    }

    /** Returns the only group that has had a member with this key. */
    Optional<String> group(Key key) {
        List<String> groups = groups(key);
        return groups.size() == 1 ? Optional.of(groups.get(0)) : Optional.empty();
    }

    /** Returns the link from a connection to its application. Keep it for as long as the connection. */
    public Link of(ClientConnection connection) {
        return new Link(connection);
    }

    /**
     * The application of one connection, which may become known at any time. Its methods take no lock and allocate
     * nothing, unless members have changed. Only the code that observes relayed traffic may call these methods.
     */
    public final class Link {
        private static final ClientName NO_NAME = ClientName.of("");

        private final ClientConnection connection;
        private @Nullable Client client;
        private ClientName name = NO_NAME;
        private List<String> groupIds = List.of();
        private int resolvedVersion;

        private Link(ClientConnection connection) {
            this.connection = connection;
        }

        /** Returns the group of the client's application, or null if it is not known. */
        public @Nullable String groupId() {
            refresh();
            return groupIds.size() == 1 ? groupIds.get(0) : null;
        }

        /**
         * Like {@link #groupId}, but also guesses the group of a global consumer whose instance has not joined yet. The
         * guess is the group of an earlier instance with the same name, or else the application id in a default client
         * id. Guessing allocates memory.
         */
        public @Nullable String presumedGroupId() {
            if (!possibleGroupIds().isEmpty() || name.role() != ClientRole.GLOBAL_CONSUMER) {
                return groupId();
            }
            return group(Key.of(Match.SAME_NAME, name, source())).orElse(name.isUnique() ? name.stem() : null);
        }

        /** Returns all groups that have a member like this client. */
        public List<String> possibleGroupIds() {
            refresh();
            return groupIds;
        }

        public ClientRole role() {
            return name().role();
        }

        /**
         * Returns whether the client is a member of its group, and not one of the other clients of a Streams process.
         */
        public boolean isMainConsumer() {
            return groupId() != null && (role() == ClientRole.CONSUMER || role() == ClientRole.OTHER);
        }

        ClientName name() {
            refresh();
            return name;
        }

        /** Returns the client's role, user, instance and address. Allocates memory on each call. */
        public Failure.Source source() {
            return name().source(connection.client());
        }

        @SuppressWarnings("ReferenceEquality")
        private void refresh() {
            Client current = connection.client();
            int currentVersion = version.get();
            if (current == client && currentVersion == resolvedVersion) {
                return;
            }
            if (current != client) {
                name = ClientName.of(current.id());
            }
            client = current;
            resolvedVersion = currentVersion;
            Failure.Source source = name.source(current);
            List<String> ofProcess = groups(Key.of(Match.SAME_PROCESS, name, source));
            List<String> found = ofProcess.isEmpty() ? groups(Key.of(Match.SAME_READER, name, source)) : ofProcess;
            // Each new client refreshes all links. The garbage collector would have to copy all their new lists.
            if (!found.equals(groupIds)) {
                groupIds = found;
            }
        }
    }
}
