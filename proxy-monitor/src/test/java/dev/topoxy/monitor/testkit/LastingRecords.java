package dev.topoxy.monitor.testkit;

import dev.topoxy.filters.description.store.GroupRecords;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Records of groups that outlive the proxies of a test. */
public final class LastingRecords implements GroupRecords {

    @SuppressWarnings("ArrayRecordComponent") // entries are never compared
    private record Entry(byte[] value, long revision, Instant writtenAt) {}

    public boolean loaded = true;
    public boolean broken;
    public int writes;

    private final Map<String, Entry> entries = new TreeMap<>();
    private final boolean shared;
    private final InstantSource clock;

    private LastingRecords(boolean shared, InstantSource clock) {
        this.shared = shared;
        this.clock = clock;
    }

    public static LastingRecords likeFiles(InstantSource clock) {
        return new LastingRecords(false, clock);
    }

    public static LastingRecords likeTopic(InstantSource clock) {
        return new LastingRecords(true, clock);
    }

    @Override
    public boolean isLoaded() {
        return loaded;
    }

    @Override
    public boolean isShared() {
        return shared;
    }

    @Override
    public long revision(String groupId) {
        Entry entry = entries.get(groupId);
        return entry == null ? -1 : entry.revision;
    }

    @Override
    public Optional<byte[]> read(String groupId) throws IOException {
        failIfBroken();
        return Optional.ofNullable(entries.get(groupId)).map(Entry::value);
    }

    @Override
    public void readAll(Consumer<byte[]> reader) throws IOException {
        failIfBroken();
        entries.values().forEach(entry -> reader.accept(entry.value));
    }

    @Override
    public long write(String groupId, byte[] value) throws IOException {
        failIfBroken();
        entries.put(groupId, new Entry(value, ++writes, clock.instant()));
        return writes;
    }

    @Override
    public void removeBefore(Instant time) {
        entries.values().removeIf(entry -> entry.writtenAt.isBefore(time));
    }

    private void failIfBroken() throws IOException {
        if (broken) {
            throw new IOException("broken");
        }
    }
}
