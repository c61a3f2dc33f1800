package dev.topoxy.monitor.report.command;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.impact.GrowingTopic;
import dev.topoxy.monitor.judge.impact.Reading;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.judge.impact.TopicUser;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.InternalTopicOwners;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.model.topic.BrokerTopic;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.monitor.view.Coverage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/**
 * Who uses one topic, and what Topoxy cannot see of that. The report adds what the brokers say to the
 * {@link TopicDirectory}. It names no application that its view hides. Not thread-safe.
 */
public final class TopicReport {

    private static final String RESTRICTED = Coverage.RESTRICTED + " Others may use the topic too.";

    private final Applications applications;
    private final GroupCatalog groups;
    private final TopicDirectory directory;
    private final String topic;
    private final BrokerTopic atBrokers;
    private final SortedMap<String, List<Use>> users = new TreeMap<>();
    private final Set<String> forwarders = new HashSet<>();
    private @Nullable Answers<String, LogSettings> settings;

    /** Looks a topic up. Blocks while descriptions are read, and while the brokers respond. */
    public TopicReport(Applications applications, String topic) {
        this.applications = applications;
        this.groups = applications.groups();
        this.directory = new TopicDirectory(applications);
        this.topic = topic;
        applications.demandAll();
        directory.usersOf(topic).forEach(user -> {
            users.put(user.application(), user.usesOf(topic));
            if (user.reads().contains(topic) && !user.writes().isEmpty()) {
                forwarders.add(user.application());
            }
        });
        atBrokers = askBrokers();
        atBrokers.withOffsets().keySet().forEach(group -> addUser(group, Role.OFFSETS, Source.OBSERVED));
        InternalTopicOwners.owner(topic, atBrokers.groups().keySet()).ifPresent(this::addOwnerByName);
    }

    private void addOwnerByName(String group) {
        addUser(group, InternalTopics.isChangelog(group, topic) ? Role.CHANGELOG : Role.REPARTITION, Source.GUESSED);
    }

    private BrokerTopic askBrokers() {
        // That a topic exists may already reveal a hidden application.
        if (groups.isRestricted() && users.isEmpty()) {
            return BrokerTopic.unknown(RESTRICTED);
        }
        if (!LegalTopicNames.isLegal(topic)) {
            return BrokerTopic.unknown("Kafka allows no topic with this name.");
        }
        return applications
                .askBrokers(topic)
                .orElseGet(() -> BrokerTopic.unknown(
                        "Monitoring is off, so Topoxy only knows topologies. Set monitor.applications to true."));
    }

    private void addUser(String group, Role role, Source source) {
        if (groups.shows(group)) {
            users.putIfAbsent(group, List.of(new Use(topic, role, source, Optional.empty())));
        }
    }

    /** Returns the uses of the topic by application, sorted by name. */
    public SortedMap<String, List<Use>> uses() {
        return Collections.unmodifiableSortedMap(users);
    }

    /** Returns the number of partitions, if the brokers show the topic. */
    public OptionalInt partitions() {
        return atBrokers.partitions();
    }

    /** Returns whether the brokers have said that they do not have the topic. */
    public boolean isMissing() {
        return atBrokers.isMissing();
    }

    /** Returns the number of descriptions that could not be read. */
    public int skipped() {
        return directory.skipped();
    }

    /** Returns whether the topic has had records, although no application is known to have written it. */
    public boolean hasUnknownWriter() {
        return !groups.isRestricted()
                && atBrokers.isWritten()
                && allUses().noneMatch(use -> use.source() != Source.GUESSED && isOrWasWriter(use.role()));
    }

    private static boolean isOrWasWriter(Role role) {
        return role == Role.OUTPUT || role.isOfEarlierVersion() || role.isInternal();
    }

    private Stream<Use> allUses() {
        return users.values().stream().flatMap(List::stream);
    }

    /** Returns what this proxy can never see, as far as it matters to the question, as sentences for the user. */
    public List<String> limits(Optional<TopicChange> change) {
        List<String> limits = new ArrayList<>();
        if (!applications.isShared()) {
            limits.add(Coverage.OWN_CLIENTS + " Others only show by their committed offsets.");
        }
        boolean writersMatter = !(change.orElse(null) instanceof TopicChange.AddPartitions);
        limits.add("Topoxy cannot see " + (writersMatter ? "producers outside of applications, or " : "")
                + "consumers that commit no offsets, such as the global table of an application that bypasses it.");
        if (!writersMatter && !forwarders.isEmpty()) {
            limits.add("It may also miss readers of the applications' outputs that bypass it.");
        }
        return limits;
    }

    /** Returns why this answer lacks users that Topoxy could know, as sentences for the user. */
    public List<String> gaps() {
        List<String> gaps = new ArrayList<>(atBrokers.gaps());
        if (groups.isRestricted()) {
            gaps.add(RESTRICTED);
        }
        gaps.addAll(new Coverage(applications).gaps());
        if (skipped() > 0) {
            gaps.add("Topoxy cannot read " + HumanReadable.plural(skipped(), "description") + ". Try again.");
        }
        if (!groups.isRestricted()
                && !atBrokers.isWritten()
                && atBrokers.groups().keySet().stream().anyMatch(this::isUnknown)) {
            gaps.add("The topic has had no records, so no offsets show whether it has readers that bypass Topoxy, or"
                    + " stopped ones with a pattern.");
        }
        return gaps.stream().distinct().toList();
    }

    private boolean isUnknown(String group) {
        Optional<Verdict> seen = applications
                .lastVerdict(group)
                .filter(verdict -> !verdict.visibility().isOnlyListed());
        return directory.hasPattern(group)
                ? seen.filter(verdict -> !verdict.isStopped()).isEmpty()
                : seen.isEmpty() && groups.summary(group).isEmpty();
    }

    /** Returns the {@link #gaps}, and the further reasons why a change cannot be called safe. */
    public List<String> gaps(TopicChange change) {
        List<String> gaps = new ArrayList<>(gaps());
        if (change instanceof TopicChange.Delete) {
            if (allUses().noneMatch(use -> isOrWasWriter(use.role()))) {
                gaps.add(
                        "A writer only shows when it writes through Topoxy, or its topology names the topic. A dead-letter"
                                + " topic may have neither.");
            }
        } else if (hasCompactedRecords().isEmpty()) {
            gaps.add("Topoxy cannot see whether the topic is compacted. Allow its user DESCRIBE_CONFIGS on the topic.");
        } else if (hasCompactedRecords().get() && (hasUnknownWriter() || isMade(change))) {
            gaps.add(GrowingTopic.COMPACTED);
        }
        return gaps;
    }

    private boolean isMade(TopicChange change) {
        return change.equals(new TopicChange.AddPartitions(partitions().orElse(0)));
    }

    /** Returns empty if the brokers do not say. Blocks when it is first called. */
    Optional<Boolean> hasCompactedRecords() {
        if (!atBrokers.isWritten()) {
            return Optional.of(false);
        }
        if (settings == null) {
            settings = applications
                    .brokers()
                    .map(brokers -> brokers.topics().settings(Set.of(topic)))
                    .orElse(Answers.notAsked());
        }
        return Optional.ofNullable(settings.values().get(topic))
                .map(known -> known.cleanup().compacts());
    }

    String topic() {
        return topic;
    }

    BrokerTopic atBrokers() {
        return atBrokers;
    }

    TopicDirectory directory() {
        return directory;
    }

    /** Returns the queries to the brokers, if these show the topic. */
    Optional<BrokerQueries> brokers() {
        return applications.brokers().filter(any -> partitions().isPresent());
    }

    /** Returns the applications that read the topic, and write others. */
    Set<String> forwarders() {
        return forwarders;
    }

    /** Returns the facts about one of the {@link #uses users}. */
    TopicUser user(String name, boolean feedsState) {
        ApplicationTopics known = directory.of(name);
        ApplicationTopics topics = known.usesOf(topic).isEmpty()
                ? new ApplicationTopics(
                        name,
                        known.isDescribed(),
                        known.hasAllChangelogs(),
                        users.getOrDefault(name, List.of()),
                        known.stores())
                : known;
        Optional<Application> current =
                applications.lastVerdict(name).filter(Verdict::isCurrent).map(Verdict::application);
        boolean isChanging = groups.deployment(name).isPresent()
                || groups.rejection(name).isPresent()
                || groups.topologyState(name).mismatch().isPresent()
                || !groups.topologyState(name).subscriptions().isEmpty()
                || current.filter(this::mayHaveOutlivedItsPush).isPresent();
        return new TopicUser(
                topics,
                directory.describedTopologyOf(name),
                current.map(Application::runningTasks).orElse(Map.of()),
                protocols(name, current.map(Application::membership).orElse(Membership.NONE)),
                reading(name, current),
                feedsState,
                isChanging,
                groups.allowedChanges(name));
    }

    private Reading reading(String name, Optional<Application> current) {
        return current.flatMap(each -> Reading.of(each, topic, atBrokers.ends()))
                .or(() -> Optional.ofNullable(atBrokers.withOffsets().get(name))
                        .map(commits -> Reading.ofCommits(commits, atBrokers.ends())))
                .orElse(Reading.UNKNOWN);
    }

    private List<GroupType> protocols(String name, Membership membership) {
        if (atBrokers.groups().get(name) == GroupType.SHARE) {
            return List.of(GroupType.SHARE);
        }
        if (membership.uses(Protocol.CLASSIC)) {
            return List.of(GroupType.CLASSIC);
        }
        return membership.uses(Protocol.STREAMS)
                ? List.of(GroupType.STREAMS)
                : List.of(GroupType.CLASSIC, GroupType.STREAMS);
    }

    /** Returns whether an application has a pushed description, but now runs where no proxy would get the next one. */
    private boolean mayHaveOutlivedItsPush(Application application) {
        boolean bypasses = application.hasLiveMembers()
                ? application.discovered().isPresent()
                : application.offsets().partitions().stream().anyMatch(PartitionOffsets::readElsewhere);
        return bypasses
                && groups.current(application.name())
                        .filter(version -> version.origin() == Origin.PUSHED)
                        .isPresent();
    }
}
