package dev.topoxy.filters.deploy;

import dev.topoxy.filters.topology.InternalTopics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;

/** A version of an application: it merges its inputs, repartitions them, and updates its stores. Local
 * stores have no changelog, so the broker does not know them. */
record AppVersion(List<String> inputs, int partitions, List<String> stores, List<String> localStores) {

    static final String APPLICATION = "shop";

    private static final String REPARTITION_TOPIC = APPLICATION + "-by-key-repartition";

    static AppVersion of(String... stores) {
        return new AppVersion(List.of("orders"), 4, List.of(stores), List.of());
    }

    AppVersion withMoreStores(int number) {
        List<String> all = new ArrayList<>(stores);
        IntStream.range(0, number).forEach(i -> all.add("s" + i));
        return new AppVersion(inputs, partitions, all, localStores);
    }

    AppVersion withPartitions(int number) {
        return new AppVersion(inputs, number, stores, localStores);
    }

    AppVersion withInputs(String... topics) {
        return new AppVersion(List.of(topics), partitions, stores, localStores);
    }

    AppVersion withLocalStores(String... names) {
        return new AppVersion(inputs, partitions, stores, List.of(names));
    }

    List<String> allStores() {
        return Stream.concat(stores.stream(), localStores.stream()).toList();
    }

    boolean hasTopicsOf(AppVersion other) {
        return withLocalStores().equals(other.withLocalStores());
    }

    boolean losesStoreOf(AppVersion other) {
        return !allStores().containsAll(other.allStores());
    }

    StreamsGroupHeartbeatRequestData join(String member) {
        return heartbeat(member, 0)
                .setProcessId("process-of-" + member)
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(List.of(
                                new Subtopology()
                                        .setSubtopologyId("0")
                                        .setSourceTopics(inputs)
                                        .setRepartitionSinkTopics(List.of(REPARTITION_TOPIC)),
                                new Subtopology()
                                        .setSubtopologyId("1")
                                        .setRepartitionSourceTopics(List.of(new TopicInfo()
                                                .setName(REPARTITION_TOPIC)
                                                .setPartitions(partitions)))
                                        .setStateChangelogTopics(stores.stream()
                                                .map(store -> new TopicInfo()
                                                        .setName(InternalTopics.changelog(APPLICATION, store))
                                                        .setTopicConfigs(List.of(new KeyValue()
                                                                .setKey("cleanup.policy")
                                                                .setValue("compact"))))
                                                .toList()))));
    }

    static StreamsGroupHeartbeatRequestData heartbeat(String member, int epoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(APPLICATION)
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    StreamsGroupTopologyDescriptionUpdateRequestData description(String member) {
        List<String> all = allStores();
        List<TopologyDescriptionNode> processors = new ArrayList<>();
        processors.add(
                node(1, "read", all.stream().map(store -> "update-" + store).toArray(String[]::new))
                        .setSourceTopics(List.of(REPARTITION_TOPIC)));
        all.forEach(store -> processors.add(node(2, "update-" + store).setStores(List.of(store))));
        return new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(APPLICATION)
                .setMemberId(member)
                .setTopologyDescription(new TopologyDescription()
                        .setSubtopologies(List.of(
                                new TopologyDescriptionSubtopology()
                                        .setSubtopologyId("0")
                                        .setNodes(List.of(
                                                node(1, "input", "sink").setSourceTopics(inputs),
                                                node(3, "sink").setSinkTopic(REPARTITION_TOPIC))),
                                new TopologyDescriptionSubtopology()
                                        .setSubtopologyId("1")
                                        .setNodes(processors))));
    }

    private static TopologyDescriptionNode node(int type, String name, String... successors) {
        return new TopologyDescriptionNode()
                .setNodeType((byte) type)
                .setName(name)
                .setSuccessors(Arrays.asList(successors));
    }
}
