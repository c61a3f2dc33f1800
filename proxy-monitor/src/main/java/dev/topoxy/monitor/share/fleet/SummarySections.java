package dev.topoxy.monitor.share.fleet;

import dev.topoxy.monitor.observe.group.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Registers, writes and reads the named sections of a summary. A summary is the message about one group that a proxy
 * regularly sends to other proxies. Each feature of the monitor can add one Java record to it as a section. The
 * sections are preceded by the time on the sender's clock, so that the receiver can convert the times in them to its
 * own clock. Thread-safe.
 */
final class SummarySections {

    /** The section with the {@link Membership}, which every summary has. */
    static final String MEMBERSHIP = "membership";

    /** Limit for times in the future, such as deadlines. */
    private static final Duration MAX_FUTURE = Duration.ofDays(365);

    record Section(Class<? extends Record> type, SharedSection.Source<? extends Record> source) {}

    private final Map<String, Section> sections = new ConcurrentHashMap<>();

    void register(String name, Section section) {
        RecordCodec.check(section.type());
        Section known = sections.get(name);
        if (name.equals(MEMBERSHIP) || (known != null && known.type() != section.type())) {
            throw new IllegalArgumentException("Another feature shares a section with the name " + name);
        }
        sections.put(name, section);
    }

    /** Returns the groups for which a feature of this proxy needs a summary to be sent, in a new set. */
    Set<String> groupIds() {
        Set<String> ids = new HashSet<>();
        sections.values()
                .forEach(section -> ids.addAll(section.source().groupIds().get()));
        return ids;
    }

    /** Returns whether a feature knows that the clients of the group use this proxy. */
    boolean hasGroup(String groupId) {
        return sections.values().stream()
                .map(Section::source)
                .anyMatch(source -> source.hasClients().test(groupId));
    }

    /** Returns this proxy's snapshots of a group by the names of their sections. */
    Map<String, Record> snapshots(String groupId) {
        Map<String, Record> snapshots = new TreeMap<>();
        sections.forEach((name, section) ->
                section.source().snapshot().apply(groupId).ifPresent(snapshot -> snapshots.put(name, snapshot)));
        return snapshots;
    }

    /** Returns the type of a section, or null if this proxy does not know the section. */
    @Nullable
    Class<? extends Record> typeOf(String name) {
        Section section = sections.get(name);
        return name.equals(MEMBERSHIP) ? Membership.class : section == null ? null : section.type();
    }

    static void write(Map<String, Record> snapshots, Instant now, MessageOutput out) throws IOException {
        out.writeLong(now.toEpochMilli());
        RecordCodec.write(snapshots, out);
    }

    /** Reads the time on the sender's clock that precedes the sections, in milliseconds. */
    static long readSentMillis(MessageInput in) throws IOException {
        return in.readLong();
    }

    /**
     * Returns the sections that this proxy knows and can read, in a new map.
     *
     * @param sent when the summary was sent, on the sender's clock
     * @param sentHere the same moment on this proxy's clock
     */
    Map<String, Record> read(MessageInput in, Instant sent, Instant sentHere) throws IOException {
        long skewSeconds = Duration.between(sent, sentHere).plusMillis(500).toSeconds();
        RecordCodec codec = new RecordCodec(time -> localTime(time, skewSeconds, sent, sentHere));
        return codec.readAll(in, this::typeOf);
    }

    /**
     * Converts a time from the sender's clock to this proxy's clock. The difference between the clocks is rounded to
     * seconds, so that the result does not vary with the latency of each message. A time in the sender's past is never
     * moved into the future, and {@link Instant#EPOCH} is not changed.
     */
    private static Instant localTime(Instant time, long skewSeconds, Instant sent, Instant sentHere) {
        Instant local = time.plusSeconds(skewSeconds);
        if (!time.isAfter(Instant.EPOCH) || local.isBefore(Instant.EPOCH)) {
            return Instant.EPOCH;
        }
        Instant latest = time.isAfter(sent) ? sentHere.plus(MAX_FUTURE) : sentHere;
        return local.isAfter(latest) ? latest : local;
    }
}
