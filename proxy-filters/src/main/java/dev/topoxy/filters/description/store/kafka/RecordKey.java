package dev.topoxy.filters.description.store.kafka;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The key of a record in the topic of the {@code kafka} description store. A plain key, such as
 * {@code topology:orders}, is the same for all clusters and is read by all Topoxy releases. A qualified key, such as
 * {@code topology@MkU3OEVBNTcwNTJENDM2Qk:orders}, is only read by the proxies of the cluster with that id.
 *
 * @param clusterId the cluster of a qualified key; empty for a plain key
 */
record RecordKey(Kind kind, Optional<String> clusterId, String groupId) {

    /** The content of a record. */
    enum Kind {
        /**
         * The value is the group's document, the JSON with its topology descriptions. A tombstone deletes the
         * descriptions.
         */
        TOPOLOGY("topology"),
        /** The value is the time at which a member of the group was last seen. */
        SEEN("seen");

        private final String word;

        Kind(String word) {
            this.word = word;
        }
    }

    /** Returns the plain key of a group's document. */
    static RecordKey plain(String groupId) {
        return new RecordKey(Kind.TOPOLOGY, Optional.empty(), groupId);
    }

    /** Returns the qualified key of a group's document. */
    static RecordKey qualified(String clusterId, String groupId) {
        return new RecordKey(Kind.TOPOLOGY, Optional.of(clusterId), groupId);
    }

    /** Returns whether the text is the key of a group's document, in any cluster. */
    static boolean isOfDocument(String text) {
        return isOf(Kind.TOPOLOGY, text);
    }

    /** Returns whether the text is the key of a group's document, or of the record that says when it was last seen. */
    static boolean isOfHistory(String text) {
        return Stream.of(Kind.values()).anyMatch(kind -> isOf(kind, text));
    }

    private static boolean isOf(Kind kind, String text) {
        return text.startsWith(kind.word + ":") || text.startsWith(kind.word + "@");
    }

    boolean isQualified() {
        return clusterId.isPresent();
    }

    /** Returns the key of the record that says when this key's group was last seen. */
    RecordKey seen() {
        return new RecordKey(Kind.SEEN, clusterId, groupId);
    }

    String text() {
        return prefix(kind, clusterId) + groupId;
    }

    private static String prefix(Kind kind, Optional<String> clusterId) {
        return kind.word + clusterId.map(id -> "@" + id).orElse("") + ":";
    }

    /**
     * Parses a key. Returns empty if this release does not know the kind of key, or if the key names another cluster.
     */
    static Optional<RecordKey> of(String text, String clusterId) {
        for (Kind kind : Kind.values()) {
            Optional<String> qualifier = text.startsWith(kind.word + "@") ? Optional.of(clusterId) : Optional.empty();
            String prefix = prefix(kind, qualifier);
            if (text.startsWith(prefix)) {
                return Optional.of(new RecordKey(kind, qualifier, text.substring(prefix.length())));
            }
        }
        return Optional.empty();
    }
}
