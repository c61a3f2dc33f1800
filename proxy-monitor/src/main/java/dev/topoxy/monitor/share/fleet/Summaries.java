package dev.topoxy.monitor.share.fleet;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Holds the last summary that each other proxy has sent about each group. A summary contains the members and the other
 * data that the sending proxy has observed. The summaries must fit into a fixed memory budget. Thread-safe.
 */
final class Summaries {

    record Source(String groupId, Uuid proxy) {}

    record Sections(Map<String, Record> byName) {}

    /**
     * What another proxy has seen of a group.
     *
     * @param sectionNames shows which sections are absent, without unpacking the others
     * @param isRestored whether the summary was saved before a restart. It is then unknown whether its proxy still
     *     runs.
     */
    record Summary(
            Uuid proxy,
            Packed<Membership> members,
            Set<String> sectionNames,
            Packed<Sections> features,
            Delivery delivery,
            boolean isRestored) {

        Summary(
                Uuid proxy,
                Membership membership,
                Map<String, Record> sections,
                Delivery delivery,
                boolean isRestored) {
            this(
                    proxy,
                    Packed.of(membership),
                    sections.keySet().stream().map(String::intern).collect(Collectors.toUnmodifiableSet()),
                    Packed.of(new Sections(sections)),
                    delivery,
                    isRestored);
        }

        long receivedNanos() {
            return delivery.receivedNanos();
        }

        Membership membership() {
            return members.get();
        }

        @Nullable
        Record section(String name) {
            return sectionNames.contains(name) ? features.get().byName.get(name) : null;
        }

        /** Returns the sections together with that of the membership, sorted by name. */
        Map<String, Record> allSections() {
            Map<String, Record> all = new TreeMap<>(features.get().byName);
            all.put(SummarySections.MEMBERSHIP, membership());
            return all;
        }

        boolean isEmpty() {
            return sectionNames.isEmpty() && membership().equals(Membership.NONE);
        }
    }

    private final BoundedMap<Source, Summary> summaries;
    private final BoundedMap<String, List<Uuid>> proxiesByGroup;

    Summaries(HeapShare share, LongSupplier nanoTime) {
        summaries = BoundedMap.firstCome(
                share, RetentionPeriods.RECENT, nanoTime, (source, summary) -> List.of(source.groupId));
        proxiesByGroup = BoundedMap.firstCome(share, RetentionPeriods.RECENT, nanoTime);
    }

    Set<String> groupIds() {
        return summaries.keys().stream().map(Source::groupId).collect(Collectors.toSet());
    }

    /** Returns the summaries of a group, in a new list. */
    List<Summary> of(String groupId) {
        List<Summary> all = new ArrayList<>();
        for (Uuid proxy : proxiesByGroup.find(groupId).orElse(List.<Uuid>of())) {
            summaries.find(new Source(groupId, proxy)).ifPresent(all::add);
        }
        return all;
    }

    Optional<Summary> find(Source source) {
        return summaries.find(source);
    }

    /** Keeps a summary for another {@link RetentionPeriods#RECENT}. */
    void renew(Source source) {
        summaries.use(source);
        proxiesByGroup.use(source.groupId());
    }

    /**
     * Replaces a summary if there is room. Otherwise, reports the loss for the group and returns false.
     *
     * @param isOld selects the summaries that may be evicted to make room, oldest first
     */
    synchronized boolean tryPut(Source source, Summary summary, Predicate<Summary> isOld) {
        if (summary.isEmpty()) {
            summaries.remove(source);
            return true;
        }
        while (!tryPut(source, summary)) {
            if (!summaries.removeEldestIf(isOld)) {
                // This attempt fails like the last one, but reports it.
                return summaries.tryPut(source, summary)
                        && proxiesByGroup.tryPut(source.groupId(), proxiesWith(source));
            }
        }
        return true;
    }

    private boolean tryPut(Source source, Summary summary) {
        return summaries.tryPutQuietly(source, summary)
                && proxiesByGroup.tryPutQuietly(source.groupId(), proxiesWith(source));
    }

    /** Adds a summary if there is room, unless there already is a summary from the same source. */
    synchronized void addIfAbsent(Source source, Summary summary) {
        if (summaries.get(source) == null) {
            tryPut(source, summary);
        }
    }

    private List<Uuid> proxiesWith(Source source) {
        Stream<Uuid> known = of(source.groupId()).stream().map(Summary::proxy);
        List<Uuid> all =
                Stream.concat(known, Stream.of(source.proxy())).distinct().toList();
        // Prefer the present list, which the garbage collector no longer copies.
        return proxiesByGroup.find(source.groupId()).filter(all::equals).orElse(all);
    }

    synchronized void removeIf(String groupId, Predicate<Summary> condition) {
        of(groupId).stream().filter(condition).forEach(each -> summaries.remove(new Source(groupId, each.proxy())));
    }

    /** Removes the summaries of the groups that the predicate rejects, and returns their sources. */
    List<Source> retain(Predicate<String> groupIds) {
        List<Source> others = summaries.keys().stream()
                .filter(source -> !groupIds.test(source.groupId()))
                .toList();
        others.forEach(summaries::remove);
        proxiesByGroup.keys().stream().filter(groupIds.negate()).forEach(proxiesByGroup::remove);
        return others;
    }
}
