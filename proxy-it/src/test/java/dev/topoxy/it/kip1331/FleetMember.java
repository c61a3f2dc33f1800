package dev.topoxy.it.kip1331;

import dev.topoxy.it.kip1331.PluginFleet.Setup;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** An instance of an application with one member. It pushes whenever it is asked: one node, named after its version. */
final class FleetMember {

    private final PluginFleet fleet;
    private final Setup setup;
    private final String version;
    private final String topic;
    private RawMember member;

    FleetMember(PluginFleet fleet, Setup setup, int proxy, String version, String topic) throws IOException {
        this.fleet = fleet;
        this.setup = setup;
        this.version = version;
        this.topic = topic;
        member = RawMember.of(
                RawClient.connect(fleet.address(setup, proxy)),
                setup.cluster(),
                UUID.randomUUID().toString());
    }

    void join() throws IOException {
        obey(member.join(topic));
    }

    /** Sends a join whose response does not arrive, and joins again on a new connection, as a client does. */
    void joinTwice(int proxy) throws IOException {
        member.client().call(member.joinRequest(topic), 1);
        connectTo(proxy);
        join();
    }

    /** Joins, but loses the connection before it can push. */
    void joinWithoutPush(int proxy) throws IOException {
        member.join(topic);
        connectTo(proxy);
    }

    void connectTo(int proxy) throws IOException {
        member.client().close();
        member = member.over(RawClient.connect(fleet.address(setup, proxy)));
    }

    void heartbeat() throws IOException {
        obey(member.confirm(List.of()));
    }

    private void obey(StreamsGroupHeartbeatResponseData response) throws IOException {
        if (response.errorCode() != Errors.NONE.code()) {
            throw new IllegalStateException(setup + ": " + response);
        }
        if (response.topologyDescriptionRequired()) {
            var description = RawMember.describing(topic);
            description.subtopologies().get(0).nodes().get(0).setName(version);
            member.push(description);
        }
    }

    void leave() throws IOException {
        member.leave();
        member.client().close();
    }
}
