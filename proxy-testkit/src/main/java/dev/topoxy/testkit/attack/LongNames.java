package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Joins many groups over many connections, with ids that are as long as the protocol allows. */
final class LongNames implements Attack {

    private static final int CONNECTIONS = 230;
    private static final int MEMBERS_PER_CONNECTION = 3;
    private static final String LONG = "n".repeat(32_000);

    @Override
    public String name() {
        return "long-names";
    }

    @Override
    public void run(Round round) {
        Map<RawClient, List<RawMember>> members = new HashMap<>();
        try (Crowd crowd = round.connect(CONNECTIONS)) {
            crowd.each(client -> {
                client.apiVersions(3);
                members.put(client, members(client, members.size()));
            });
            Consumer<Step> eachMember = step -> crowd.each(client -> {
                for (RawMember member : members.getOrDefault(client, List.of())) {
                    step.accept(member);
                }
            });
            eachMember.accept(member -> member.client().send(member.joinRequest("source"), 1));
            eachMember.accept(member -> round.count(member.readHeartbeat().errorCode()));
            eachMember.accept(member -> member.client().send(member.leaveRequest(), 1));
            eachMember.accept(RawMember::readHeartbeat);
        }
    }

    private interface Step {
        void accept(RawMember member) throws IOException;
    }

    private static List<RawMember> members(RawClient client, int connection) {
        String group = Attacks.GROUP_PREFIX + connection + "-" + LONG;
        return IntStream.range(0, MEMBERS_PER_CONNECTION)
                .mapToObj(i -> RawMember.of(client, group, i + "-" + LONG))
                .toList();
    }
}
