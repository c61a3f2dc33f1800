package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.observe.offset.RequestedTopics;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics of an application, grouped by purpose: changelogs, repartition topics, inputs of tables, and outputs. The
 * risk rules expect different settings for each purpose. All names are legal topic names.
 *
 * @param tableInputs the topics from which a table is restored, other than changelogs
 * @param onlyByName the changelogs that are linked to the application only by their names, and not by its topology or
 *     traffic
 * @param complete whether the running version has no other changelogs
 */
record TopicRoles(
        SortedSet<String> changelogs,
        SortedSet<String> repartitionTopics,
        SortedSet<String> tableInputs,
        SortedSet<String> outputs,
        Set<String> onlyByName,
        boolean complete) {

    /**
     * Groups the topics of an application. Internal topics are only taken from the traffic if the topology does not
     * name them, because the traffic includes that of earlier versions.
     *
     * @param requested the internal topics that the group coordinator knows, if the group uses the streams protocol
     */
    static TopicRoles of(Application application, Optional<RequestedTopics> requested) {
        String name = application.name();
        TopicUse use = application.topicUse();
        Optional<PartialTopology> topology = topologyOf(application);
        Optional<DiscoveredGroup> discovered = application.discovered();
        Optional<Collection<String>> allChangelogs = requested
                .<Collection<String>>map(known -> known.changelogs().keySet())
                .or(() -> topology.filter(PartialTopology::changelogsComplete).map(PartialTopology::changelogs));
        Collection<String> changelogs = allChangelogs.orElseGet(() -> Stream.of(
                        topology.map(PartialTopology::changelogs).orElse(List.of()),
                        discovered.map(DiscoveredGroup::changelogs).orElse(List.of()),
                        use.topics(TopicUse.Kind.WRITTEN),
                        use.topics(TopicUse.Kind.RESTORED))
                .flatMap(Collection::stream)
                .filter(topic -> InternalTopics.isChangelog(name, topic))
                .toList());
        Collection<String> repartitionTopics = requested
                .<Collection<String>>map(RequestedTopics::repartitionTopics)
                .or(() -> topology.map(PartialTopology::repartitionTopics))
                .orElseGet(() -> Stream.concat(
                                discovered.stream().flatMap(group -> group.topics().stream()),
                                application.offsets().topics().stream())
                        .filter(topic -> InternalTopics.isRepartitionTopic(name, topic))
                        .toList());
        Stream<String> restored = Stream.of(
                        changelogs, use.topics(TopicUse.Kind.RESTORED), use.topics(TopicUse.Kind.READ_GLOBALLY))
                .flatMap(Collection::stream);
        Set<String> proven = new HashSet<>(allChangelogs.orElse(List.of()));
        application.topology().topology().ifPresent(known -> proven.addAll(known.changelogs()));
        use.uses().forEach(each -> proven.add(each.topic()));
        return new TopicRoles(
                valid(changelogs.stream().filter(topic -> InternalTopics.isChangelog(name, topic))),
                valid(repartitionTopics.stream()),
                valid(restored.filter(topic -> !application.isInternal(topic))),
                valid(use.topics(TopicUse.Kind.WRITTEN).stream().filter(topic -> !application.isInternal(topic))),
                valid(changelogs.stream().filter(topic -> !proven.contains(topic))),
                allChangelogs.isPresent());
    }

    /** Returns the topology as the traffic has shown it, or else as the brokers describe it. */
    static Optional<PartialTopology> topologyOf(Application application) {
        Optional<PartialTopology> observed = application.topology().topology();
        return observed.or(() -> application.discovered().flatMap(DiscoveredGroup::topology));
    }

    private static SortedSet<String> valid(Stream<String> names) {
        return names.filter(LegalTopicNames::isLegal).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the topics that the application writes. */
    SortedSet<String> written() {
        return valid(Stream.of(changelogs, repartitionTopics, outputs).flatMap(Set::stream));
    }
}
