package dev.topoxy.filters.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.Digest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * Finds the {@link Instance} (the running process) to which a joining member of a streams group belongs. This class
 * keeps the latest instance for each group and process id, even if the broker has not accepted any member of that
 * instance. Thread-safe.
 */
public final class Instances {
    /** If a member joins again after this time, it counts as a member of a new instance. */
    private static final Duration EXPIRY = Duration.ofDays(7);

    private final BoundedMap<Uuid, Instance> instances;
    private final LongSupplier nanoTime;

    Instances(HeapShare share, LongSupplier nanoTime) {
        this.instances = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.nanoTime = nanoTime;
    }

    /** Returns the instance that a joining member belongs to, if another join has made it known. */
    public Optional<Instance> find(StreamsGroupHeartbeatRequestData join, String clientId) {
        return Optional.ofNullable(instances.get(key(join)))
                .filter(known -> known.includes(join.memberId(), clientId, nanoTime.getAsLong()));
    }

    /**
     * Returns the instance that a joining member belongs to. The client must have READ on the group. A member whose
     * join this proxy has not seen counts as an instance of its own.
     */
    public Instance of(StreamsGroupHeartbeatRequestData join, String clientId) {
        long now = nanoTime.getAsLong();
        return Objects.requireNonNull(instances.compute(key(join), known -> {
            Instance instance =
                    known != null && known.includes(join.memberId(), clientId, now) ? known : new Instance(now);
            instance.add(join.memberId(), clientId);
            return instance;
        }));
    }

    private static Uuid key(StreamsGroupHeartbeatRequestData join) {
        return new Digest()
                .add(join.groupId())
                .add(Objects.requireNonNullElse(join.processId(), join.memberId()))
                .finishAsUuid();
    }
}
