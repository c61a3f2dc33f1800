package dev.topoxy.filters.topology;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * What the proxy can learn about a Streams topology without a topology description: its subtopologies and topics, but
 * no processors. It comes from group requests and other traffic.
 *
 * <p>It is often unknown which subtopology writes a topic. In that case the topic appears only in this record's own
 * lists, and not in the lists of any subtopology. All lists are sorted. Names come from clients, and are not escaped.
 *
 * @param changelogs the changelog topics of all stores
 * @param changelogsComplete false if there may be further changelog topics
 * @param outputs the topics that the application has written so far, without internal ones
 * @param globalTopics the input topics of global stores
 * @param classic whether the application uses the classic group protocol
 */
public record PartialTopology(
        List<Subtopology> subtopologies,
        List<String> changelogs,
        boolean changelogsComplete,
        List<String> outputs,
        List<String> globalTopics,
        boolean classic) {

    private static final Comparator<Subtopology> BY_NUMBER =
            Comparator.comparing((Subtopology each) -> each.id().length()).thenComparing(Subtopology::id);

    /**
     * The topics that are known to belong to one subtopology.
     *
     * @param sourcePatterns the regular expressions for source topics; empty in a topology that a broker described
     * @param changelogs the changelog topics of its stores
     * @param unloggedStores the stores that appear in client metrics, and that have no changelog topic of their own
     */
    public record Subtopology(
            String id,
            List<String> sourceTopics,
            List<String> sourcePatterns,
            List<String> repartitionSources,
            List<String> repartitionSinks,
            List<String> changelogs,
            List<String> outputs,
            List<String> unloggedStores) {

        public Subtopology {
            sourceTopics = sorted(sourceTopics);
            sourcePatterns = sorted(sourcePatterns);
            repartitionSources = sorted(repartitionSources);
            repartitionSinks = sorted(repartitionSinks);
            changelogs = sorted(changelogs);
            outputs = sorted(outputs);
            unloggedStores = sorted(unloggedStores);
        }

        /** Creates a subtopology from the streams protocol, whose messages do not name output topics. */
        public Subtopology(
                String id,
                List<String> sourceTopics,
                List<String> sourcePatterns,
                List<String> repartitionSources,
                List<String> repartitionSinks,
                List<String> changelogs) {
            this(
                    id,
                    sourceTopics,
                    sourcePatterns,
                    repartitionSources,
                    repartitionSinks,
                    changelogs,
                    List.of(),
                    List.of());
        }

        /** Returns a subtopology for which nothing is known except the topics that it reads. */
        public static Subtopology reading(String id, List<String> sourceTopics, List<String> repartitionSources) {
            return new Subtopology(id, sourceTopics, List.of(), repartitionSources, List.of(), List.of());
        }

        /** Returns the input and repartition topics that the subtopology reads. */
        public List<String> sources() {
            return Stream.concat(sourceTopics.stream(), repartitionSources.stream())
                    .toList();
        }

        private int topics() {
            return sourceTopics.size() + repartitionSources.size() + repartitionSinks.size() + changelogs.size();
        }
    }

    public PartialTopology {
        subtopologies = subtopologies.stream().sorted(BY_NUMBER).toList();
        changelogs = union(changelogs, subtopologies, Subtopology::changelogs);
        outputs = union(outputs, subtopologies, Subtopology::outputs);
        globalTopics = sorted(globalTopics);
    }

    /** Creates a topology of the streams protocol, whose subtopologies name all internal topics. */
    public PartialTopology(List<Subtopology> subtopologies) {
        this(subtopologies, List.of(), true, List.of(), List.of(), false);
    }

    /** Returns the topology that a member sends when it joins. */
    public static PartialTopology of(StreamsGroupHeartbeatRequestData.Topology joined) {
        return new PartialTopology(joined.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.subtopologyId(),
                        each.sourceTopics(),
                        each.sourceTopicRegex(),
                        names(each.repartitionSourceTopics(), StreamsGroupHeartbeatRequestData.TopicInfo::name),
                        each.repartitionSinkTopics(),
                        names(each.stateChangelogTopics(), StreamsGroupHeartbeatRequestData.TopicInfo::name)))
                .toList());
    }

    /** Returns the topology in the broker's description of a group. */
    public static PartialTopology of(StreamsGroupDescribeResponseData.Topology described) {
        return new PartialTopology(described.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.subtopologyId(),
                        each.sourceTopics(),
                        List.of(),
                        names(each.repartitionSourceTopics(), StreamsGroupDescribeResponseData.TopicInfo::name),
                        each.repartitionSinkTopics(),
                        names(each.stateChangelogTopics(), StreamsGroupDescribeResponseData.TopicInfo::name)))
                .toList());
    }

    public Optional<Subtopology> subtopology(String id) {
        int index = Collections.binarySearch(subtopologies, Subtopology.reading(id, List.of(), List.of()), BY_NUMBER);
        return index < 0 ? Optional.empty() : Optional.of(subtopologies.get(index));
    }

    /** Returns the topics that the subtopologies read, without internal ones. */
    public List<String> sourceTopics() {
        return sorted(all(subtopologies, Subtopology::sourceTopics));
    }

    /** Returns the topics that the application reads, with those of global stores and without internal ones. */
    public List<String> inputs() {
        return sorted(Stream.concat(sourceTopics().stream(), globalTopics.stream()));
    }

    public List<String> repartitionTopics() {
        return sorted(all(subtopologies, Subtopology::repartitionSources));
    }

    /** Returns the names of the stores that have a changelog topic of their own. */
    public List<String> loggedStores(String applicationId) {
        return changelogs.stream()
                .filter(topic -> InternalTopics.isChangelog(applicationId, topic))
                .map(topic -> InternalTopics.store(applicationId, topic))
                .toList();
    }

    /** Returns the names of all known stores. */
    public List<String> stores(String applicationId) {
        return sorted(
                Stream.concat(loggedStores(applicationId).stream(), all(subtopologies, Subtopology::unloggedStores)));
    }

    /** Returns the number of subtopologies plus the number of topics in each of them. */
    public int elements() {
        return subtopologies.size()
                + subtopologies.stream().mapToInt(Subtopology::topics).sum();
    }

    /**
     * Returns a SHA-256 digest of the subtopology ids and the source, repartition and changelog topics. The digest
     * omits what the proxy only learns over time, such as output topics.
     */
    public byte[] digest() {
        Digest digest = new Digest().addDistinct(changelogs);
        subtopologies.forEach(
                each -> digest.add(each.id()).addDistinct(each.sourceTopics()).addDistinct(each.repartitionSources()));
        return digest.finish();
    }

    private static Stream<String> all(List<Subtopology> subtopologies, Function<Subtopology, List<String>> names) {
        return subtopologies.stream().map(names).flatMap(Collection::stream);
    }

    private static List<String> union(
            List<String> own, List<Subtopology> subtopologies, Function<Subtopology, List<String>> names) {
        SortedSet<String> all = new TreeSet<>(own);
        subtopologies.forEach(each -> all.addAll(names.apply(each)));
        return List.copyOf(all);
    }

    private static List<String> sorted(List<String> names) {
        return names.size() < 2 ? List.copyOf(names) : sorted(names.stream());
    }

    private static List<String> sorted(Stream<String> names) {
        return List.copyOf(names.distinct().sorted().toList());
    }

    private static <T> List<String> names(List<T> topics, Function<T, String> name) {
        return topics.stream().map(name).toList();
    }
}
