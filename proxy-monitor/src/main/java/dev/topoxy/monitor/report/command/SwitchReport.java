package dev.topoxy.monitor.report.command;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.monitor.judge.protocol.SwitchFinding;
import dev.topoxy.monitor.judge.protocol.SwitchRules;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** Collects what the {@link SwitchRules} need to know about the classic applications of a view, for one request. */
public final class SwitchReport {

    private final Applications applications;
    private final GroupCatalog groups;
    private final SwitchRules rules;

    /** Blocks while the brokers respond. */
    public SwitchReport(Applications applications) {
        this.applications = applications;
        this.groups = applications.groups();
        this.rules = new SwitchRules(applications
                .brokers()
                .flatMap(brokers -> brokers.topics().features().ofCluster()));
    }

    /** Returns what holds for every classic application. */
    public List<SwitchFinding> common() {
        return rules.common();
    }

    /**
     * Returns the findings about a group, unless it is a plain consumer or has the streams protocol already. May block
     * while its description is read.
     */
    public Optional<List<SwitchFinding>> of(String name) {
        Verdict verdict = applications.verdictOn(name);
        Application application = verdict.application();
        Membership membership = application.membership();
        if (membership.isPlainConsumer() || membership.uses(Protocol.STREAMS)) {
            return Optional.empty();
        }
        Optional<PartialTopology> topology = groups.partialTopology(name);
        boolean isClassic =
                (membership.uses(Protocol.CLASSIC) && membership.kind().isPresent())
                        || topology.map(PartialTopology::classic)
                                .orElseGet(() -> application.hasTracesOfStreams() && !hasPushed(name));
        if (!isClassic) {
            return Optional.empty();
        }
        Optional<StreamsGroupTopologyDescription> description = published(name);
        boolean mayHaveState = description
                .map(known -> !TopologyNames.stores(known.subtopologies()).isEmpty())
                .or(() -> topology.map(known ->
                        !known.changelogsComplete() || !known.changelogs().isEmpty()))
                .orElse(true);
        return Optional.of(rules.of(new SwitchRules.Candidate(
                membership,
                whyMembersMayBeMissing(verdict, membership),
                description,
                mayHaveState,
                groups.allowedChanges(name).orElse(TopologyChanges.REJECT))));
    }

    private boolean hasPushed(String name) {
        return groups.current(name)
                .filter(version -> version.origin() == Origin.PUSHED)
                .isPresent();
    }

    private Optional<StreamsGroupTopologyDescription> published(String name) {
        return groups.group(name)
                .filter(group -> group.state() == DescriptionState.STORED)
                .flatMap(group -> groups.document(name))
                .flatMap(groups::current)
                .filter(version -> version.origin() == Origin.PUBLISHED)
                .map(version -> groups.reader().description(version, 1));
    }

    private static Optional<String> whyMembersMayBeMissing(Verdict verdict, Membership membership) {
        if (!verdict.isCurrent()) {
            return verdict.whyNotKnownToWork();
        }
        long processes = membership.members().stream()
                .map(member -> member.processId().orElse(member.instance()))
                .distinct()
                .count();
        if (processes == 0) {
            return Optional.of("None is known to run.");
        }
        return processes < membership.processes().orElse(0)
                ? Optional.of("Some do not use this proxy.")
                : verdict.visibility().whyIncomplete();
    }
}
