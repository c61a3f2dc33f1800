package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Links consumer groups whose ids only differ in a generated part, such as a UUID or the suffix of a pod's name. Such
 * groups are called siblings. Some applications create a new group for each pod. When one of these groups stops, a
 * later heartbeat in a sibling shows that the pod was replaced, and that the application has not failed. Thread-safe.
 */
public final class SiblingGroups {

    /** Matches a UUID, or the random suffix of a pod name in a Kubernetes deployment. That suffix has no vowels. */
    private static final Pattern GENERATED = Pattern.compile(
            "\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}" + "|(?<=-)[bcdf4-9]{8,10}-[b-z2-9&&[^eiou]]{5}\\b");

    private final BoundedMap<String, Instant> lastHeartbeats;

    public SiblingGroups(HeapShare share, LongSupplier nanoTime) {
        lastHeartbeats = new BoundedMap<>(share, RetentionPeriods.BEYOND_OFFSETS, nanoTime);
    }

    /**
     * Returns the group id with an asterisk in place of each generated part, or empty if the id has no generated part.
     */
    public static Optional<String> pattern(String group) {
        Matcher generated = GENERATED.matcher(group);
        return generated.find() ? Optional.of(generated.replaceAll("*")) : Optional.empty();
    }

    public void record(Application application) {
        pattern(application.name())
                .ifPresent(pattern -> application.membership().members().stream()
                        .map(Member::lastSeen)
                        .max(Comparator.naturalOrder())
                        .filter(lastSeen(application.name()).orElse(Instant.MIN)::isBefore)
                        .ifPresent(time -> lastHeartbeats.tryPutQuietly(pattern, time)));
    }

    /** Returns the time of the last heartbeat in this group or in any of its siblings. */
    public Optional<Instant> lastSeen(String group) {
        return pattern(group).map(lastHeartbeats::get);
    }
}
