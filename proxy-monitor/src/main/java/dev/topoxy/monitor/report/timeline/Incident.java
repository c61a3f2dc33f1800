package dev.topoxy.monitor.report.timeline;

import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Something that has happened to an application, such as a problem or a rebalance: its first entry, and the entries that
 * say what has changed since. Immutable.
 *
 * <p>For example, {@code orders} falls behind because shop-1 is slow. That is the first entry. The lag grows, which adds
 * nothing. Then shop-2 replaces shop-1 and is slow too, which adds a change.
 *
 * <p>Every proxy writes its own words, with the figures of its own moment. When two copies of an incident meet, the
 * words that were written first stay, and the others are dropped. Words that a user may have read are never dropped:
 * they go before those that nobody has read, and if two proxies have each shown their own, the later ones become a
 * change.
 *
 * @param changes oldest first
 */
public record Incident(TimelineEvent first, List<TimelineEvent> changes) {

    /** The title of the entry for an end after which the problem came back. */
    public static final String ENDED = "Ended";

    public Incident {
        changes = changes.stream()
                .sorted(Comparator.comparing(TimelineEvent::writtenAt))
                .toList();
    }

    static Incident of(TimelineEvent first) {
        return new Incident(first, List.of());
    }

    /** Groups the stored entries of a timeline, which are oldest first. Leaves out changes whose first entry is gone. */
    static List<Incident> of(List<TimelineEvent> entries) {
        List<Incident> incidents = new ArrayList<>();
        entries.stream().filter(entry -> !entry.isChange()).forEach(entry -> incidents.add(of(entry)));
        for (TimelineEvent change :
                entries.stream().filter(TimelineEvent::isChange).toList()) {
            IntStream.range(0, incidents.size())
                    .filter(i -> change.mayBeChangeOf(incidents.get(i).first))
                    .max()
                    .ifPresent(i -> incidents.set(i, incidents.get(i).withChange(change)));
        }
        return incidents;
    }

    /** Returns the entries to store. */
    Stream<TimelineEvent> entries() {
        return Stream.concat(Stream.of(first), changes.stream().map(change -> change.notBefore(first.time())));
    }

    int size() {
        return 1 + changes.size();
    }

    /**
     * Returns this incident with a further entry, if a diagnosis has found a fact that the latest entry lacks. A change
     * to the same facts is only entered once, so neither two causes that take turns nor two proxies that disagree fill
     * the timeline.
     */
    Incident updatedBy(TimelineEvent found) {
        TimelineEvent latest = changes.stream()
                .filter(change -> !change.account().title().equals(ENDED))
                .reduce(first, (earlier, later) -> later);
        Optional<Instant> foundAt = found.known().writtenAt();
        // The other instances in a series of joins are no change of the first join.
        if ((first.count() > 1 && !first.type().lasts())
                || latest.known().facts().containsAll(found.known().facts())
                || latest.hasSameWords(found)
                || foundAt.filter(latest.writtenAt()::isBefore).isEmpty()) {
            return this;
        }
        TimelineEvent change = found.asChangeOf(first, found.known().facts().hashCode(), foundAt.get());
        return changes.stream().anyMatch(change::isLike) ? this : withChange(change);
    }

    /**
     * Returns this incident with the duration, the end and the repetitions that another entry knows of.
     *
     * @param count how many occurrences the incident now stands for
     */
    Incident extendedBy(TimelineEvent other, int count) {
        Incident extended = new Incident(first.extendedBy(other, count), changes);
        boolean endsAgain = extended.first.count() > 1 || !extended.first.isEndOf(first);
        if (first.count() > 1 || !first.hasEnded() || !first.known().endShown() || !endsAgain) {
            return extended;
        }
        Instant end = first.last();
        Account account = Account.of(first.account().severity(), ENDED, "");
        return extended.withChange(
                TimelineEvents.once(first.type(), first.kind(), first.subject(), end, List.of(), account)
                        .asChangeOf(first, end.hashCode(), end)
                        .shown());
    }

    /** Returns this incident with the entries of another proxy's copy. */
    Incident withWordsOf(Incident other) {
        TimelineEvent kept = first.orWordsOf(other.first);
        Incident merged = new Incident(kept, List.of());
        for (TimelineEvent change :
                Stream.concat(changes.stream(), other.changes.stream()).toList()) {
            merged = merged.withChange(change);
        }
        return merged.keepingStartIfShown(first).keepingStartIfShown(other.first);
    }

    /** A user reads the title of a first entry at the incident's start, and its text at the time when it was written. */
    private Incident keepingStartIfShown(TimelineEvent start) {
        boolean losesHeading = start.known().shown()
                && start.writtenAt().isAfter(start.time())
                && !(start.time().equals(first.time())
                        && start.account().title().equals(first.account().title()));
        return (losesHeading ? keepingIfShown(start.heading()) : this).keepingIfShown(start);
    }

    private Incident withChange(TimelineEvent change) {
        List<TimelineEvent> all = new ArrayList<>(changes);
        Optional<TimelineEvent> rival = all.stream().filter(change::isLike).findFirst();
        if (rival.isPresent()) {
            all.set(all.indexOf(rival.get()), rival.get().orWordsOf(change));
            return new Incident(first, all).keepingIfShown(rival.get()).keepingIfShown(change);
        }
        all.add(change);
        return says(change) ? this : new Incident(first, all);
    }

    private Incident keepingIfShown(TimelineEvent entry) {
        if (!entry.known().shown() || says(entry)) {
            return this;
        }
        int id = List.of(entry.account().title(), entry.account().text(), entry.writtenAt())
                .hashCode();
        List<TimelineEvent> all = new ArrayList<>(changes);
        all.add(entry.asChangeOf(first, id, entry.writtenAt()));
        return new Incident(first, all);
    }

    private boolean says(TimelineEvent entry) {
        return first.saysSameAs(entry) || changes.stream().anyMatch(entry::saysSameAs);
    }
}
