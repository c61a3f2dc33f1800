package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;

/** Streams groups with the largest descriptions that the proxy accepts by default, made of names that do not compress. */
final class LargeGroups {

    /** The description is 350 KB in total. */
    private static final int NODES = 3_500;

    private static final int NAMES_PER_NODE = 6;
    private static final int NAME_CHARS = 11;
    private static final byte SOURCE = 1;
    private static final byte PROCESSOR = 2;

    private LargeGroups() {}

    /** Joins a new member to each group and pushes a new description. Returns the ids of the groups. */
    static List<String> push(Round round, String name, int groups) {
        List<String> ids = IntStream.range(0, groups)
                .mapToObj(i -> Attacks.GROUP_PREFIX + name + "-" + i)
                .toList();
        Random random = new Random();
        for (String id : ids) {
            try (Crowd one = round.connect(1)) {
                one.each(client -> push(client, id, random, round));
            }
        }
        return ids;
    }

    private static void push(RawClient client, String group, Random random, Round round) throws IOException {
        client.apiVersions(3);
        RawMember member = RawMember.of(client, group, name(random));
        round.count(member.join("source").errorCode());
        round.count(member.push(description(random)).errorCode());
        member.leave();
    }

    /** Returns a chain of alternating sources and processors with topics or stores. */
    static TopologyDescription description(Random random) {
        List<TopologyDescriptionNode> nodes = new ArrayList<>();
        String name = name(random);
        for (int i = 0; i < NODES; i++) {
            String next = name(random);
            TopologyDescriptionNode node =
                    new TopologyDescriptionNode().setName(name).setSuccessors(List.of(next));
            List<String> names =
                    Stream.generate(() -> name(random)).limit(NAMES_PER_NODE).toList();
            nodes.add(
                    i % 2 == 0
                            ? node.setNodeType(SOURCE).setSourceTopics(names)
                            : node.setNodeType(PROCESSOR).setStores(names));
            name = next;
        }
        return new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(nodes)));
    }

    private static String name(Random random) {
        return random.ints(NAME_CHARS, 'A', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
