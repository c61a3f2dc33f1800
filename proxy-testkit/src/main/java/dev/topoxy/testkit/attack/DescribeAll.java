package dev.topoxy.testkit.attack;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Describes all groups with large descriptions in one request, and then tens of thousands of groups that do not exist. */
final class DescribeAll implements Attack {

    private static final int GROUPS = 8;
    private static final int UNKNOWN_GROUPS = 30_000;
    private static final int CLIENTS = 4;
    private static final byte DESCRIPTION_FAILED = 2;

    @Override
    public String name() {
        return "describe-all";
    }

    @Override
    public void run(Round round) {
        describe(round, LargeGroups.push(round, "described", GROUPS));
        describe(
                round,
                IntStream.range(0, UNKNOWN_GROUPS).mapToObj(Integer::toString).toList());
    }

    private static void describe(Round round, List<String> groups) {
        StreamsGroupDescribeRequestData request =
                new StreamsGroupDescribeRequestData().setGroupIds(groups).setIncludeTopologyDescription(true);
        try (Crowd crowd = round.connect(CLIENTS)) {
            crowd.each(client -> client.apiVersions(3))
                    .each(client -> client.send(request, 1))
                    .each(client -> client.read()
                            .as(StreamsGroupDescribeResponseData.class)
                            .groups()
                            .forEach(group -> round.count(outcome(group))));
        }
    }

    private static String outcome(DescribedGroup group) {
        return group.topologyDescriptionStatus() == DESCRIPTION_FAILED
                ? "description failed"
                : Errors.forCode(group.errorCode()).name();
    }
}
