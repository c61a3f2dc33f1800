package dev.topoxy.it.kip1331.conformance;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;

/** Describes groups, including their topology descriptions. */
final class GroupDescriptions {

    static final byte NOT_REQUESTED = 0;
    static final byte NOT_STORED = 1;
    static final byte ERROR = 2;
    static final byte AVAILABLE = 3;

    private GroupDescriptions() {}

    static List<DescribedGroup> of(ScenarioRun run, String... groups) throws IOException {
        return run.call(Requests.describe(groups), 1, StreamsGroupDescribeResponseData.class)
                .groups();
    }

    /** Describes a group and checks the status of its topology description. */
    static void expect(byte status, ScenarioRun run, String group) throws IOException {
        run.expect(status, of(run, group).get(0).topologyDescriptionStatus());
    }

    /**
     * Describes the group of a Streams application. Its epochs are ignored, because they depend on the number of
     * rebalances.
     */
    static void expectForApplication(byte status, ScenarioRun run, String group) throws IOException {
        StreamsGroupDescribeResponseData response =
                run.client().call(Requests.describe(group), 1).as(StreamsGroupDescribeResponseData.class);
        DescribedGroup described = response.groups().get(0).setGroupEpoch(0).setAssignmentEpoch(0);
        described.members().forEach(member -> member.setMemberEpoch(0));
        run.record(response, 1);
        run.expect(status, described.topologyDescriptionStatus());
    }
}
