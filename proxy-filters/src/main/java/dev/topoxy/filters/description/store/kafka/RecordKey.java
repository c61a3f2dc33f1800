package dev.topoxy.filters.description.store.kafka;

import java.util.Optional;

/** The key of a record: the prefix of its kind, which ends with a colon, and the group id. */
record RecordKey(Kind kind, String groupId) {

    /** The content of a record. */
    enum Kind {
        /** The value is the group's document. A record without a value deletes the group. */
        TOPOLOGY("topology:"),
        /** The value is the time at which a member of the group was last seen. */
        SEEN("seen:");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    String text() {
        return kind.prefix + groupId;
    }

    /** Parses a key. Returns empty if this version does not know its kind. */
    static Optional<RecordKey> of(String text) {
        for (Kind kind : Kind.values()) {
            if (text.startsWith(kind.prefix)) {
                return Optional.of(new RecordKey(kind, text.substring(kind.prefix.length())));
            }
        }
        return Optional.empty();
    }
}
