package dev.topoxy.filters.fleet;

import dev.topoxy.core.limit.BoundedInput;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Membership;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.Tasks;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Writes and reads what a proxy knows about the members of a group, so that other proxies can show it. The times of a
 * member's heartbeats are relative, because they are compared between proxies and their clocks may differ.
 */
public final class MembershipCodec {

    private static final int BYTES_PER_REBALANCE = 200;
    private static final int BYTES_PER_INTERRUPTION = 150;

    private MembershipCodec() {}

    /** Reads an element of a list. */
    @FunctionalInterface
    private interface Reader<T> {
        T read() throws IOException;
    }

    /** Writes a membership. */
    public static void write(Membership membership, Instant now, DataOutput out) throws IOException {
        for (Member member : membership.members()) {
            out.writeBoolean(true);
            write(member, now, out);
        }
        out.writeBoolean(false);
        for (Rebalance rebalance : membership.rebalances()) {
            out.writeBoolean(true);
            write(rebalance, out);
        }
        out.writeBoolean(false);
        out.writeInt(membership.processes().orElse(-1));
    }

    /** Reads a membership. */
    public static Membership read(BoundedInput in, Instant now) throws IOException {
        List<Member> members = readList(in, () -> readMember(in, now));
        List<Rebalance> rebalances = readList(in, () -> readRebalance(in, now));
        int processes = in.readInt();
        return new Membership(members, rebalances, processes < 0 ? OptionalInt.empty() : OptionalInt.of(processes));
    }

    private static void write(Member member, Instant now, DataOutput out) throws IOException {
        out.writeUTF(member.id());
        out.writeUTF(member.clientId());
        out.writeUTF(member.address());
        write(member.processId(), out);
        write(member.instanceId(), out);
        out.writeLong(Duration.between(member.lastSeen(), now).toMillis());
        out.writeLong(Duration.between(member.tasksChanged(), now).toMillis());
        out.writeBoolean(member.tasks().isPresent());
        if (member.tasks().isPresent()) {
            write(member.tasks().get().active(), out);
            write(member.tasks().get().standby(), out);
            write(member.tasks().get().warmup(), out);
        }
    }

    private static Member readMember(BoundedInput in, Instant now) throws IOException {
        in.allocate(BYTES_PER_REBALANCE);
        return new Member(
                in.readText(),
                in.readText(),
                in.readText(),
                readOptionalText(in),
                readOptionalText(in),
                past(now.toEpochMilli() - in.readLong(), now),
                past(now.toEpochMilli() - in.readLong(), now),
                in.readBoolean()
                        ? Optional.of(new Tasks(readTexts(in), readTexts(in), readTexts(in)))
                        : Optional.empty());
    }

    private static void write(Rebalance rebalance, DataOutput out) throws IOException {
        out.writeInt(rebalance.number());
        out.writeLong(rebalance.time().toEpochMilli());
        out.writeUTF(rebalance.cause().name());
        write(rebalance.members(), out);
        write(rebalance.instances(), out);
        for (Interruption interruption : rebalance.interruptions()) {
            out.writeBoolean(true);
            write(interruption.tasks(), out);
            out.writeLong(interruption.from().toEpochMilli());
            out.writeLong(interruption.to().map(Instant::toEpochMilli).orElse(-1L));
            out.writeUTF(interruption.reason().name());
        }
        out.writeBoolean(false);
    }

    private static Rebalance readRebalance(BoundedInput in, Instant now) throws IOException {
        in.allocate(BYTES_PER_REBALANCE);
        return new Rebalance(
                in.readInt(),
                past(in.readLong(), now),
                Cause.valueOf(in.readText()),
                readTexts(in),
                readTexts(in),
                readList(in, () -> readInterruption(in, now)));
    }

    private static Interruption readInterruption(BoundedInput in, Instant now) throws IOException {
        in.allocate(BYTES_PER_INTERRUPTION);
        List<String> tasks = readTexts(in);
        Instant from = past(in.readLong(), now);
        long to = in.readLong();
        return new Interruption(
                tasks, from, to < 0 ? Optional.empty() : Optional.of(past(to, now)), Reason.valueOf(in.readText()));
    }

    /** Returns a time between 1970 and now, so that durations cannot overflow. */
    private static Instant past(long epochMillis, Instant now) {
        return Instant.ofEpochMilli(Math.max(0, Math.min(epochMillis, now.toEpochMilli())));
    }

    private static void write(Optional<String> text, DataOutput out) throws IOException {
        out.writeBoolean(text.isPresent());
        if (text.isPresent()) {
            out.writeUTF(text.get());
        }
    }

    private static Optional<String> readOptionalText(BoundedInput in) throws IOException {
        return in.readBoolean() ? Optional.of(in.readText()) : Optional.empty();
    }

    private static void write(List<String> texts, DataOutput out) throws IOException {
        for (String text : texts) {
            out.writeBoolean(true);
            out.writeUTF(text);
        }
        out.writeBoolean(false);
    }

    private static List<String> readTexts(BoundedInput in) throws IOException {
        return readList(in, in::readText);
    }

    /** Reads a list that has no length prefix, because a forged length could cause a large allocation. */
    private static <T> List<T> readList(BoundedInput in, Reader<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        while (in.readBoolean()) {
            list.add(element.read());
        }
        return list;
    }
}
