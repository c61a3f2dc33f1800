package dev.topoxy.filters.description.store.kafka;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The key of any record about a group in the topic of the {@code kafka} description store, such as
 * {@code topology:orders} or {@code timeline@MkU3OEVBNTcwNTJENDM2Qk:orders}. The word at its start may be one that this
 * release does not know.
 */
record GroupKey(Optional<String> clusterId, String groupId) {

    private static final Pattern FORM = Pattern.compile("[a-z]+(?:@([^:]*))?:(.*)", Pattern.DOTALL);

    /** Returns empty if the record is not about a group. */
    static Optional<GroupKey> of(String key) {
        Matcher parts = FORM.matcher(key);
        return parts.matches()
                ? Optional.of(new GroupKey(Optional.ofNullable(parts.group(1)), parts.group(2)))
                : Optional.empty();
    }
}
