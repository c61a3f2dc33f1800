package dev.topoxy.monitor.share.fleet;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.monitor.observe.group.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Encodes and decodes the members and rebalances of a group, as part of the summary that a proxy regularly sends to
 * other proxies. Heartbeat times are encoded as ages rather than timestamps, because the clocks of proxies may differ.
 *
 * <p>This format is fixed. Newer fields reach other proxies in the section {@link SummarySections#MEMBERSHIP}.
 */
final class MembershipCodec {

    // Older proxies reject a summary that contains any other cause or reason.
    private static final Set<Cause> CAUSES = Set.of(Cause.JOINED, Cause.LEFT, Cause.TIMED_OUT, Cause.ASSIGNMENT);
    private static final Set<Reason> REASONS = Set.of(Reason.MOVED, Reason.RESTORING, Reason.STUCK);

    private MembershipCodec() {}

    /**
     * Returns whether this is a streams group. Older proxies assume that every group in this format is a streams group.
     */
    static boolean supports(Membership membership) {
        return membership.protocol().orElse(Protocol.STREAMS) == Protocol.STREAMS;
    }

    static void write(Membership membership, Instant now, MessageOutput out) throws IOException {
        out.writeList(membership.members(), member -> write(member, now, out));
        out.writeList(membership.rebalances(), rebalance -> write(rebalance, out));
        out.writeInt(membership.processes().orElse(-1));
    }

    static Membership read(MessageInput in, Instant now) throws IOException {
        List<Member> members = in.readList(() -> readMember(in, now));
        List<Rebalance> rebalances = in.readList(() -> readRebalance(in, now));
        int processes = in.readInt();
        return new Membership(members, rebalances, processes < 0 ? OptionalInt.empty() : OptionalInt.of(processes));
    }

    private static void write(Member member, Instant now, MessageOutput out) throws IOException {
        out.writeUTF(member.id());
        out.writeUTF(member.clientId());
        out.writeUTF(member.address());
        out.writeOptionalText(member.processId());
        out.writeOptionalText(member.instanceId());
        out.writeLong(Duration.between(member.lastSeen(), now).toMillis());
        out.writeLong(Duration.between(member.tasksChanged(), now).toMillis());
        out.writeBoolean(member.tasks().isPresent());
        if (member.tasks().isPresent()) {
            out.writeList(member.tasks().get().active(), out::writeUTF);
            out.writeList(member.tasks().get().standby(), out::writeUTF);
            out.writeList(member.tasks().get().warmup(), out::writeUTF);
        }
    }

    private static Member readMember(MessageInput in, Instant now) throws IOException {
        String id = in.readText();
        String clientId = in.readText();
        String address = in.readText();
        return Member.builder(id, clientId, address, now)
                .processId(in.readOptionalText())
                .instanceId(in.readOptionalText())
                .lastSeen(past(now.toEpochMilli() - in.readLong(), now))
                .tasksChanged(past(now.toEpochMilli() - in.readLong(), now))
                .tasks(in.readBoolean() ? Optional.of(readTasks(in)) : Optional.empty())
                .build();
    }

    private static Tasks readTasks(MessageInput in) throws IOException {
        return new Tasks(in.readList(in::readText), in.readList(in::readText), in.readList(in::readText));
    }

    private static void write(Rebalance rebalance, MessageOutput out) throws IOException {
        out.writeInt(rebalance.number());
        out.writeLong(rebalance.time().toEpochMilli());
        out.writeUTF((CAUSES.contains(rebalance.cause()) ? rebalance.cause() : Cause.ASSIGNMENT).name());
        out.writeList(rebalance.members(), out::writeUTF);
        out.writeList(rebalance.instances(), out::writeUTF);
        out.writeList(rebalance.interruptions(), interruption -> {
            out.writeList(interruption.tasks(), out::writeUTF);
            out.writeLong(interruption.from().toEpochMilli());
            out.writeLong(interruption.to().map(Instant::toEpochMilli).orElse(-1L));
            out.writeUTF((REASONS.contains(interruption.reason()) ? interruption.reason() : Reason.MOVED).name());
        });
    }

    private static Rebalance readRebalance(MessageInput in, Instant now) throws IOException {
        return new Rebalance(
                in.readInt(),
                past(in.readLong(), now),
                Cause.valueOf(in.readText()),
                in.readList(in::readText),
                in.readList(in::readText),
                in.readList(() -> readInterruption(in, now)));
    }

    private static Interruption readInterruption(MessageInput in, Instant now) throws IOException {
        List<String> tasks = in.readList(in::readText);
        Instant from = past(in.readLong(), now);
        long to = in.readLong();
        return new Interruption(
                tasks, from, to < 0 ? Optional.empty() : Optional.of(past(to, now)), Reason.valueOf(in.readText()));
    }

    /** Returns a time between 1970 and now, so that durations cannot overflow. */
    private static Instant past(long epochMillis, Instant now) {
        return Instant.ofEpochMilli(Math.max(0, Math.min(epochMillis, now.toEpochMilli())));
    }
}
