package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lets Topoxy's application monitor save one byte array, called a record, for each group. The records are kept in a
 * description store, separately from the topology descriptions. One instance holds the event timelines of applications.
 * Another instance holds the state that the monitor restores after a restart. Thread-safe.
 */
public interface GroupRecords {

    /** Returns whether the other methods can be used. Does not block. */
    boolean isLoaded();

    /** Returns whether other proxies may write here, too. Does not block. */
    boolean isShared();

    /** Returns a number that changes when another proxy writes or removes a group's record. Does not block. */
    long revision(String groupId);

    /**
     * Returns a group's record. Do not trust the content, because anyone with write access may have written it. Blocks.
     */
    Optional<byte[]> read(String groupId) throws IOException;

    /** Reads all records, one at a time. Blocks. */
    void readAll(Consumer<byte[]> reader) throws IOException;

    /** Replaces a group's record, and returns its revision. Blocks. */
    long write(String groupId, byte[] value) throws IOException;

    /** Removes the records that were last written before the given time. Blocks. */
    void removeBefore(Instant time) throws IOException;
}
