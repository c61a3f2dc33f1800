package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.client.RawClient;
import java.util.List;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;

/** Requests after a broken connection, whose responses the proxy repairs, and similar ones that it leaves alone. */
final class RepairScenarios {

    private RepairScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("repair-heartbeat-on-a-new-connection", run -> {
                    int epoch = ScenarioMember.of(run, run.group()).join().memberEpoch();
                    try (RawClient other = RawClient.connect(run.target().bootstrap())) {
                        ScenarioMember member = ScenarioMember.over(other, run, run.group(), "member-a", 1);
                        member.send(Requests.heartbeat(run.group(), member.id(), epoch));
                        member.heartbeat();
                    }
                }),
                new Scenario("repair-join-with-an-epoch", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group());
                    member.send(Requests.join(run.group(), member.id()).setMemberEpoch(3));
                    member.joined();
                }),
                offsetFetchOfUnknownMember("repair-offset-fetch-of-a-stream-thread", "app-StreamThread-1-consumer"),
                offsetFetchOfUnknownMember("repair-offset-fetch-of-another-client", "consumer-1"));
    }

    private static Scenario offsetFetchOfUnknownMember(String name, String clientId) {
        return new Scenario(name, run -> {
            ScenarioMember.of(run, run.group()).joined();
            OffsetFetchRequestGroup group = new OffsetFetchRequestGroup()
                    .setGroupId(run.group())
                    .setMemberId("removed")
                    .setMemberEpoch(3);
            try (RawClient other = RawClient.connect(run.target().bootstrap(), clientId)) {
                run.call(
                        other,
                        new OffsetFetchRequestData().setGroups(List.of(group)),
                        9,
                        OffsetFetchResponseData.class);
            }
        });
    }
}
