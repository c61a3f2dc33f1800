package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.BoundedInput;
import dev.topoxy.filters.telemetry.ApplicationMetrics.State;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/** Shares metrics with other proxies: writes those that this proxy received, and reads theirs. Thread-safe. */
public final class MetricsExchange {

    private static final int BYTES_PER_ENTRY = 64;

    private final MetricsCollector collector;
    private final VerifiedClients clients;
    private final LongSupplier nanoTime;

    MetricsExchange(MetricsCollector collector, VerifiedClients clients, LongSupplier nanoTime) {
        this.collector = collector;
        this.clients = clients;
        this.nanoTime = nanoTime;
    }

    /** Returns the clients that may report. They can send their heartbeats and metrics through different proxies. */
    public VerifiedClients clients() {
        return clients;
    }

    /**
     * Returns the groups whose clients have reported metrics to this proxy recently. All of them may have left since,
     * which other proxies must learn as well.
     */
    public Collection<String> groupIds() {
        return collector.groupIdsHere();
    }

    /** Returns whether {@link #groupIds} contains the group. */
    public boolean hasReports(String groupId) {
        return collector.isUsedHere(groupId);
    }

    /**
     * Removes expired metrics if more than {@code maxUsed} bytes of the heap share are in use.
     *
     * @param groupId group that needs the memory
     */
    public void makeRoom(String groupId, long maxUsed) {
        boolean unused = collector.makeRoom(groupId, maxUsed);
    }

    /** Writes the metrics of a group that this proxy received. */
    public void write(String groupId, DataOutput out) throws IOException {
        GroupMetrics.Reports reports = collector.reportsReceivedHere(groupId);
        long now = nanoTime.getAsLong();
        for (Map.Entry<String, MemberMetrics> member : reports.members().entrySet()) {
            out.writeBoolean(true);
            out.writeUTF(member.getKey());
            member.getValue().write(out, now);
        }
        out.writeBoolean(false);
        for (Map.Entry<String, ProcessMetrics> process : reports.processes().entrySet()) {
            out.writeBoolean(true);
            out.writeUTF(process.getKey());
            out.writeLong(now - process.getValue().reportedNanos());
            out.writeUTF(process.getValue().state().name());
            out.writeLong(process.getValue().aliveThreads().orElse(-1));
            out.writeLong(process.getValue().failedThreads().orElse(-1));
        }
        out.writeBoolean(false);
    }

    /** Reads the metrics of a group that another proxy received. They replace the previous ones of that proxy. */
    public void read(String groupId, Uuid proxy, BoundedInput in) throws IOException {
        in.allocate(GroupMetrics.BYTES);
        long now = nanoTime.getAsLong();
        Map<String, MemberMetrics> members = new LinkedHashMap<>();
        while (in.readBoolean()) {
            in.allocate(BYTES_PER_ENTRY);
            members.put(in.readText(), new MemberMetrics(proxy, in, now));
        }
        Map<String, ProcessMetrics> processes = new LinkedHashMap<>();
        while (in.readBoolean()) {
            in.allocate(GroupMetrics.BYTES_PER_PROCESS);
            processes.put(
                    in.readText(),
                    new ProcessMetrics(
                            proxy,
                            now - Math.max(0, in.readLong()),
                            State.valueOf(in.readText()),
                            number(in.readLong()),
                            number(in.readLong()),
                            0));
        }
        collector.replace(groupId, proxy, new GroupMetrics.Reports(members, processes));
    }

    private static OptionalLong number(long value) {
        return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
