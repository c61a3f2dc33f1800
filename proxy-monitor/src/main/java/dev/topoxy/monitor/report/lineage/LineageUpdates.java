package dev.topoxy.monitor.report.lineage;

import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Tells the data catalog about the outputs that the {@link TopicDirectory} has beyond a pushed description. The event for
 * a push lacks them, because it does not depend on the monitor. So a proxy repeats them whenever its own members change.
 * Not thread-safe.
 */
public final class LineageUpdates {

    private final GroupRegistry membersHere;

    /**
     * The facts for which the catalog is up to date.
     *
     * @param push a hash of the version and the members
     * @param topics a hash of all topics of the last diagnosis. While it stays the same, so do the outputs.
     * @param outputs a hash of the outputs that the description lacks
     */
    private record Reported(int push, int topics, int outputs) {}

    private Map<String, Reported> reported = Map.of();

    public LineageUpdates(GroupRegistry membersHere) {
        this.membersHere = membersHere;
    }

    /** Queues an event for each application whose outputs may have changed. Blocks while descriptions are read. */
    public void update(Applications applications, LineageExporter catalog) {
        Map<String, Reported> next = new HashMap<>();
        for (String name : membersHere.groupIds()) {
            push(applications, name)
                    .flatMap(push -> applications
                            .lastVerdict(name)
                            .flatMap(verdict -> update(applications, verdict, push, catalog)))
                    .ifPresent(facts -> next.put(name, facts));
        }
        reported = next;
    }

    /** Returns empty unless the application has a pushed description, and members at this proxy. */
    private Optional<Integer> push(Applications applications, String name) {
        List<String> members = membersHere.peek(name).stream()
                .flatMap(membership -> membership.members().stream())
                .map(Member::id)
                .toList();
        return applications
                .groups()
                .current(name)
                .filter(version -> version.origin() == Origin.PUSHED && !members.isEmpty())
                .map(version -> Objects.hash(version, members));
    }

    /** Returns empty if a description cannot be read now. */
    private Optional<Reported> update(Applications applications, Verdict verdict, int push, LineageExporter catalog) {
        String name = verdict.name();
        int topics = verdict.snapshot().topics().hashCode();
        Optional<Reported> last = Optional.ofNullable(reported.get(name)).filter(known -> known.push == push);
        if (last.filter(known -> known.topics == topics).isPresent()) {
            return last;
        }
        TopicDirectory directory = new TopicDirectory(applications);
        List<String> outputs = directory.undescribedOutputs(name);
        try {
            if (!outputs.isEmpty()
                    && last.filter(known -> known.outputs == outputs.hashCode()).isEmpty()) {
                applications
                        .groups()
                        .document(name)
                        .map(GroupDocument::current)
                        .ifPresent(version -> catalog.seenWriting(name, version, outputs));
            }
            return Optional.of(new Reported(push, topics, outputs.hashCode())).filter(any -> directory.skipped() == 0);
        } catch (DescriptionUnavailableException e) {
            return Optional.empty();
        }
    }
}
