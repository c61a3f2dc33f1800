package dev.topoxy.monitor.judge.protocol;

import static dev.topoxy.monitor.judge.protocol.SwitchFinding.Effect.CHANGES;
import static dev.topoxy.monitor.judge.protocol.SwitchFinding.Effect.STOPS;
import static dev.topoxy.monitor.judge.protocol.SwitchFinding.Effect.UNKNOWN;

import dev.topoxy.filters.deploy.GroupReset;
import dev.topoxy.filters.deploy.KafkaRelease;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.layout.Forecast;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.monitor.judge.protocol.SwitchFinding.Effect;
import dev.topoxy.monitor.judge.protocol.SwitchFinding.Subject;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.ClusterFeatures;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The differences between the two protocols, as of Kafka 4.4. Brokers reject what they do not support in
 * {@code KafkaApis} and {@code GroupCoordinatorService}, and clients in {@code StreamsConfig} and {@code KafkaStreams}.
 * What the group coordinator makes of the topics is left to a {@link Forecast}.
 *
 * @param features empty if the brokers have not responded
 */
public record SwitchRules(Optional<ClusterFeatures> features) {

    private static final KafkaRelease FIRST_WITH_PROTOCOL = new KafkaRelease(4, 2, 0);

    /** The first release whose clients can be static members, and send their topology. */
    private static final KafkaRelease RELEASE_4_4 = new KafkaRelease(4, 4, 0);

    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(45);

    private static final String STAY = " Keep the classic protocol.";

    private static final Set<String> TOPICS_OF_BROKERS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    /**
     * What is known of one classic application.
     *
     * @param whyMembersMayBeMissing empty if the membership has all members that run
     * @param description the published description of the version that runs
     * @param mayHaveState false if the application is known to have no changelog
     * @param forecast what the switch does to its tasks; empty if its topology is unknown
     * @param coordinatorHasProtocol empty if the group's coordinator has not said
     */
    public record Candidate(
            Membership membership,
            Optional<String> whyMembersMayBeMissing,
            Optional<StreamsGroupTopologyDescription> description,
            boolean mayHaveState,
            TopologyChanges allowedChanges,
            Optional<Forecast> forecast,
            Optional<Boolean> coordinatorHasProtocol) {}

    /** Returns what holds for every classic application of the cluster. */
    public List<SwitchFinding> common() {
        return sorted(Stream.of(
                brokers(),
                finding(
                        Subject.TOOLS,
                        CHANGES,
                        "Tools that list consumer groups do not show streams groups. Check your alerts on lag, and use"
                                + " Kafka's tool for streams groups."),
                finding(
                        Subject.CLIENT_SETTINGS,
                        UNKNOWN,
                        "Topoxy cannot see task.assignor.class, rack-aware assignment and heartbeat.interval.ms, which"
                                + " are ignored; a KafkaClientSupplier, which is not used for the main consumer; or"
                                + " named topologies, or more threads than the brokers' group.streams.max.size, which"
                                + " do not start.")));
    }

    private Optional<SwitchFinding> brokers() {
        if (features.isEmpty()) {
            return finding(
                    Subject.BROKERS,
                    UNKNOWN,
                    "Topoxy could not ask whether the brokers have the streams protocol. `topoxy doctor` finds out.");
        }
        ClusterFeatures known = features.get();
        if (known.streamsVersion() < 1) {
            return finding(
                    Subject.BROKERS,
                    STOPS,
                    known.supportedMetadataLevel() < ClusterFeatures.METADATA_LEVEL_4_2
                            ? "The brokers lack the streams protocol. Upgrade them to Kafka 4.2.1 or newer."
                            : "The streams protocol is off. Upgrade the cluster's feature to streams.version=1.");
        }
        return known.metadataLevel() >= GroupReset.METADATA_LEVEL_4_3
                ? Optional.empty()
                : finding(
                        Subject.BROKERS,
                        UNKNOWN,
                        "Topoxy cannot tell whether all brokers run 4.2.1 or newer. After a switch, a broker of 4.2.0 can"
                                + " fail to load other groups (KAFKA-20254).");
    }

    /** Returns the findings about one application, the worst first. */
    public List<SwitchFinding> of(Candidate application) {
        List<Member> members = application.membership.members();
        return sorted(Stream.of(
                application.whyMembersMayBeMissing.flatMap(why -> finding(
                        Subject.MEMBERS,
                        UNKNOWN,
                        "Topoxy has not checked all instances for group.instance.id and their version. " + why)),
                coordinator(application.coordinatorHasProtocol),
                clientVersion(members),
                staticMembers(members),
                patterns(application.description),
                application.description.flatMap(SwitchRules::internalInputs),
                application.forecast.flatMap(SwitchRules::tasks),
                interactiveQueries(application),
                standbys(application),
                warmUps(application),
                sessionTimeout(members),
                deployments(application.allowedChanges)));
    }

    /** A broker needs the feature of the cluster, which {@link #common} covers, and a setting of its own. */
    private Optional<SwitchFinding> coordinator(Optional<Boolean> hasProtocol) {
        if (features.filter(known -> known.streamsVersion() >= 1).isEmpty() || hasProtocol.orElse(false)) {
            return Optional.empty();
        }
        return hasProtocol.isPresent()
                ? finding(
                        Subject.BROKERS,
                        STOPS,
                        "Its group coordinator refuses the streams protocol. Add streams to"
                                + " group.coordinator.rebalance.protocols on all brokers.")
                : finding(
                        Subject.BROKERS,
                        UNKNOWN,
                        "Its group coordinator has not said whether group.coordinator.rebalance.protocols has streams."
                                + " Topoxy needs DESCRIBE on the group.");
    }

    private static Optional<SwitchFinding> clientVersion(List<Member> members) {
        Optional<KafkaRelease> oldest = oldestClient(members);
        String upgrade = " Upgrade the application to Kafka Streams 4.4 first.";
        if (oldest.filter(release -> !release.isAtLeast(FIRST_WITH_PROTOCOL)).isPresent()) {
            return finding(
                    Subject.CLIENT_VERSION,
                    STOPS,
                    "Clients of Kafka " + oldest.get() + " have no streams protocol that is fit for production."
                            + upgrade);
        }
        if (members.stream().anyMatch(member -> releaseOf(member).isEmpty())) {
            return finding(
                    Subject.CLIENT_VERSION,
                    UNKNOWN,
                    "Topoxy only learns the version of an Apache Kafka client when it joins through a proxy. The streams"
                            + " protocol needs 4.2, and static members and topology descriptions need 4.4.");
        }
        return oldest.filter(release -> !release.isAtLeast(RELEASE_4_4))
                .flatMap(release -> finding(
                        Subject.CLIENT_VERSION,
                        CHANGES,
                        "Clients of Kafka " + release + " can switch, but send no topology description." + upgrade));
    }

    private static Optional<KafkaRelease> oldestClient(List<Member> members) {
        return members.stream()
                .flatMap(member -> releaseOf(member).stream())
                .reduce((one, other) -> one.isAtLeast(other) ? other : one);
    }

    /**
     * Returns whether tasks would wait for missing partitions after the switch: one answer if the members' releases
     * decide it, and otherwise both.
     *
     * @param isComplete whether these are all members that run
     */
    public static List<Boolean> wouldTasksIdle(List<Member> members, boolean isComplete) {
        if (oldestClient(members)
                .filter(KafkaRelease::waitsForMissingPartitions)
                .isPresent()) {
            return List.of(true);
        }
        return isComplete
                        && members.stream().allMatch(member -> releaseOf(member).isPresent())
                ? List.of(false)
                : List.of(true, false);
    }

    private static Optional<KafkaRelease> releaseOf(Member member) {
        return member.clientVersion().flatMap(KafkaRelease::find);
    }

    private Optional<SwitchFinding> staticMembers(List<Member> members) {
        if (members.stream().allMatch(member -> member.instanceId().isEmpty())) {
            return Optional.empty();
        }
        String rule = "It has static members, which need Kafka 4.4 on the brokers and in the clients. ";
        if (features.filter(known -> known.supportedMetadataLevel() < ClusterFeatures.METADATA_LEVEL_4_4)
                .isPresent()) {
            return finding(Subject.STATIC_MEMBERS, STOPS, rule + "The brokers are older. Remove group.instance.id.");
        }
        if (oldestClient(members).filter(each -> !each.isAtLeast(RELEASE_4_4)).isPresent()) {
            return finding(Subject.STATIC_MEMBERS, STOPS, rule + "Upgrade the clients, or remove group.instance.id.");
        }
        return features.filter(known -> known.metadataLevel() >= ClusterFeatures.METADATA_LEVEL_4_4)
                        .isPresent()
                ? Optional.empty()
                : finding(Subject.STATIC_MEMBERS, UNKNOWN, rule + "Topoxy cannot tell whether all brokers have it.");
    }

    private static Optional<SwitchFinding> patterns(Optional<StreamsGroupTopologyDescription> description) {
        if (description.isEmpty()) {
            return finding(
                    Subject.TOPIC_PATTERNS,
                    UNKNOWN,
                    "A topic pattern would stop it, and the traffic does not show one. Publish the topology with"
                            + " `topoxy publish-topology`.");
        }
        boolean hasPattern = TopologyNames.allNodes(description.get()).anyMatch(TopologyNames::isPatternSource)
                || TopologyNames.allSourceTopics(description.get()).stream()
                        .anyMatch(topic -> TopicPatterns.regexOf(topic).isPresent());
        return hasPattern
                ? finding(Subject.TOPIC_PATTERNS, STOPS, "A source subscribes to a pattern. List the topics instead.")
                : Optional.empty();
    }

    private static Optional<SwitchFinding> internalInputs(StreamsGroupTopologyDescription description) {
        return TopologyNames.sourceTopics(description.subtopologies()).stream()
                .filter(TOPICS_OF_BROKERS::contains)
                .findFirst()
                .flatMap(topic -> finding(
                        Subject.INTERNAL_INPUTS, STOPS, "Brokers refuse a topology that reads " + topic + "." + STAY));
    }

    private static Optional<SwitchFinding> tasks(Forecast forecast) {
        if (forecast instanceof Forecast.Fails fails) {
            return obstacle(fails.obstacle(), STOPS, "It would ");
        }
        if (forecast instanceof Forecast.MayFail mayFail) {
            return obstacle(mayFail.obstacle(), UNKNOWN, "Depending on its code and on the releases of Kafka, it may ");
        }
        return forecast instanceof Forecast.Unknown unknown
                ? finding(Subject.PARTITIONS, UNKNOWN, unknown.reason())
                : Optional.empty();
    }

    private static Optional<SwitchFinding> obstacle(Obstacle obstacle, Effect effect, String start) {
        String text = start + obstacle.describeWithEffect();
        return obstacle.isRefusal()
                ? finding(
                        Subject.PARTITIONS,
                        effect,
                        text + " The group coordinator has other rules for partitions than a classic leader." + STAY)
                : finding(
                        Subject.STALLED_TASKS,
                        effect,
                        text + " Keep the classic protocol, unless it has Kafka Streams 4.5 or max.task.idle.ms=-1.");
    }

    private static Optional<SwitchFinding> interactiveQueries(Candidate application) {
        return application.membership.members().stream()
                        .anyMatch(member -> member.endpoint().isPresent())
                ? finding(
                        Subject.INTERACTIVE_QUERIES,
                        CHANGES,
                        "It has application.server. While tasks move, queryMetadataForKey can return the wrong partition and"
                                + " instance (KAFKA-20887). If it routes queries by key, keep the classic protocol.")
                : Optional.empty();
    }

    private static Optional<SwitchFinding> standbys(Candidate application) {
        String fix = "num.standby.replicas is ignored: set the group config streams.num.standby.replicas.";
        // An assignment lists warm-up tasks as standby tasks.
        boolean hasStandbys = application.membership.nextProbe().isEmpty()
                && application.membership.members().stream()
                        .flatMap(member -> member.tasks().stream())
                        .anyMatch(tasks -> !tasks.standby().isEmpty());
        if (hasStandbys) {
            return finding(Subject.STANDBYS, CHANGES, "Its standby tasks disappear, because " + fix);
        }
        return application.mayHaveState
                ? finding(Subject.STANDBYS, UNKNOWN, "Topoxy sees no standby tasks. If it should have some, " + fix)
                : Optional.empty();
    }

    private static Optional<SwitchFinding> warmUps(Candidate application) {
        return application.mayHaveState
                ? finding(
                        Subject.WARM_UPS,
                        CHANGES,
                        "There are no warm-up tasks, so a task with state that moves pauses until it is restored.")
                : Optional.empty();
    }

    private static Optional<SwitchFinding> sessionTimeout(List<Member> members) {
        return members.stream()
                .flatMap(member -> member.sessionTimeout().stream())
                .filter(timeout -> !timeout.equals(DEFAULT_SESSION_TIMEOUT))
                .findFirst()
                .flatMap(timeout -> finding(
                        Subject.SESSION_TIMEOUT,
                        CHANGES,
                        "Its session.timeout.ms of " + HumanReadable.duration(timeout) + " is ignored: set the group"
                                + " config streams.session.timeout.ms. By default, brokers allow 45 to 60 s."));
    }

    private static Optional<SwitchFinding> deployments(TopologyChanges allowed) {
        return finding(
                Subject.DEPLOYMENTS,
                CHANGES,
                allowed == TopologyChanges.REJECT
                        ? "Stop all instances for the switch. Afterwards, Kafka rejects versions that change topics or"
                                + " subtopologies. If its proxies set topology.changes, Topoxy handles both."
                        : "Processing pauses during the switch, and during later deployments that change topics or"
                                + " subtopologies.");
    }

    private static Optional<SwitchFinding> finding(Subject subject, Effect effect, String text) {
        return Optional.of(new SwitchFinding(subject, effect, text));
    }

    private static List<SwitchFinding> sorted(Stream<Optional<SwitchFinding>> findings) {
        return findings.flatMap(Optional::stream)
                .sorted(Comparator.comparing(SwitchFinding::effect))
                .toList();
    }
}
