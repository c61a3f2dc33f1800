package dev.topoxy.monitor.report.command;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.layout.Forecast;
import dev.topoxy.filters.topology.layout.Forecast.Situation;
import dev.topoxy.monitor.judge.protocol.SwitchFinding;
import dev.topoxy.monitor.judge.protocol.SwitchRules;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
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
     * while its description is read, and while the brokers respond.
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
                groups.allowedChanges(name).orElse(TopologyChanges.REJECT),
                forecast(verdict),
                respondingBrokers().flatMap(brokers -> coordinatorHasProtocol(brokers, name)))));
    }

    /** Returns empty if the brokers have not answered the first question, so that no application waits for them again. */
    private Optional<BrokerQueries> respondingBrokers() {
        return applications.brokers().filter(any -> rules.features().isPresent());
    }

    /** Returns empty if the topology is unknown or has a pattern. The rules report both anyway. */
    private Optional<Forecast> forecast(Verdict verdict) {
        Application application = verdict.application();
        Membership membership = application.membership();
        List<Boolean> tasksIdle = SwitchRules.wouldTasksIdle(
                membership.members(),
                whyMembersMayBeMissing(verdict, membership).isEmpty());
        return new TopicDirectory(applications)
                .describedTopologyOf(application.name())
                .filter(topology -> !topology.flow().hasPattern())
                .map(topology -> {
                    Set<String> topics = topology.topics().stream()
                            .filter(LegalTopicNames::isLegal)
                            .collect(Collectors.toSet());
                    Map<String, Integer> partitions = respondingBrokers()
                            .map(brokers -> brokers.topics().knownPartitionCounts(topics))
                            .orElse(Map.of());
                    return Forecast.ofAny(tasksIdle.stream()
                            .map(idle -> Forecast.of(
                                    topology,
                                    verdict.isCurrent() ? application.runningTasks() : Map.of(),
                                    new Situation(partitions, GroupType.CLASSIC, true),
                                    new Situation(partitions, GroupType.STREAMS, idle)))
                            .toList());
                });
    }

    /** A coordinator without the protocol refuses StreamsGroupDescribe. One with it says that the group has another type. */
    private static Optional<Boolean> coordinatorHasProtocol(BrokerQueries brokers, String group) {
        Answers<String, ?> answer = brokers.requestedTopics(Set.of(group));
        Throwable error = answer.errors().get(group);
        if (error instanceof UnsupportedVersionException) {
            return Optional.of(false);
        }
        return error instanceof GroupIdNotFoundException || !answer.values().isEmpty()
                ? Optional.of(true)
                : Optional.empty();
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
