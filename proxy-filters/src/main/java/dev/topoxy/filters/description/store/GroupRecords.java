package dev.topoxy.filters.description.store;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The place where a description store keeps the timeline of each group, apart from its descriptions. Thread-safe. */
public interface GroupRecords {

    /** Returns whether the other methods can be used. Does not block. */
    boolean isLoaded();

    /** Returns a number that changes when another proxy writes or removes a group's timeline. Does not block. */
    long revision(String groupId);

    /** Returns a group's timeline, which anyone may have written. Blocks. */
    Optional<byte[]> read(String groupId) throws IOException;

    /** Replaces a group's timeline, and returns its revision. Blocks. */
    long write(String groupId, byte[] timeline) throws IOException;

    /** Removes the timelines that were last written before a time. Blocks. */
    void removeBefore(Instant time) throws IOException;
}
