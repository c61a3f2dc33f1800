package dev.topoxy.monitor.report.lineage;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.monitor.view.TopicDirectory;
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

    /** For each application, a hash of the facts for which the catalog is up to date. */
    private Map<String, Integer> reported = Map.of();

    public LineageUpdates(GroupRegistry membersHere) {
        this.membersHere = membersHere;
    }

    /** Queues an event for each application whose outputs may have changed. Blocks while descriptions are read. */
    public void update(Applications applications, LineageExporter catalog) {
        Map<String, Integer> next = new HashMap<>();
        for (String name : membersHere.groupIds()) {
            facts(applications, name)
                    .filter(facts -> facts.equals(reported.get(name)) || report(applications, name, catalog))
                    .ifPresent(facts -> next.put(name, facts));
        }
        reported = next;
    }

    /** Returns empty unless the application has a pushed description, and members at this proxy. */
    private Optional<Integer> facts(Applications applications, String name) {
        List<String> members = membersHere.peek(name).stream()
                .flatMap(membership -> membership.members().stream())
                .map(Member::id)
                .toList();
        Optional<CurrentVersion> pushed =
                applications.groups().current(name).filter(version -> version.origin() == Origin.PUSHED);
        return applications
                .lastVerdict(name)
                .filter(any -> pushed.isPresent() && !members.isEmpty())
                .map(verdict -> Objects.hash(pushed, members, verdict.snapshot().topics()));
    }

    /** Returns false if a description cannot be read now. */
    private static boolean report(Applications applications, String name, LineageExporter catalog) {
        GroupCatalog groups = applications.groups();
        TopicDirectory directory = new TopicDirectory(applications);
        List<String> outputs = directory.undescribedOutputs(name);
        try {
            if (!outputs.isEmpty()) {
                groups.document(name)
                        .map(GroupDocument::current)
                        .ifPresent(version -> catalog.seenWriting(name, version, outputs));
            }
            return directory.skipped() == 0;
        } catch (DescriptionUnavailableException e) {
            return false;
        }
    }
}
