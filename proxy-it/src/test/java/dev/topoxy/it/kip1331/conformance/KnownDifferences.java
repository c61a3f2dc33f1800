package dev.topoxy.it.kip1331.conformance;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** All accepted differences from a native broker, with their reasons. The manual lists the reasons. */
final class KnownDifferences {

    /**
     * A kind of difference. The patterns must match completely.
     *
     * @param scenario pattern for names of scenarios
     * @param path pattern for {@link Difference#path}
     * @param reference pattern for the value of the native broker
     * @param proxied pattern for the value of the proxy
     */
    record Known(String reason, Pattern scenario, Pattern path, Pattern reference, Pattern proxied) {

        static Known of(String reason, String scenario, String path, String reference, String proxied) {
            return new Known(
                    reason,
                    Pattern.compile(scenario),
                    Pattern.compile(path),
                    Pattern.compile(reference, Pattern.DOTALL),
                    Pattern.compile(proxied, Pattern.DOTALL));
        }

        boolean covers(Difference difference) {
            return scenario.matcher(difference.scenario()).matches()
                    && path.matcher(difference.path()).matches()
                    && reference.matcher(difference.reference()).matches()
                    && proxied.matcher(difference.proxied()).matches();
        }
    }

    private static final String ANY = ".*";

    private static final List<Known> ALL = List.of(
            Known.of(
                    "An older broker does not support the acceptable recovery lag. The proxy returns -1.",
                    ANY,
                    ".* StreamsGroupHeartbeat v1/acceptableRecoveryLag",
                    "10000",
                    "-1"),
            Known.of(
                    "An older broker does not support task offsets, and its v0 response has no interval.",
                    ANY,
                    ".* StreamsGroupHeartbeat v0/taskOffsetIntervalMs",
                    "60000",
                    "0"),
            Known.of(
                    "An older broker rejects heartbeats with task offsets. The proxy removes the offsets from v1"
                            + " heartbeats, but forwards v0 heartbeats unchanged.",
                    "heartbeat-v0-with-task-offsets",
                    ".* StreamsGroupHeartbeat v0/.*",
                    ANY,
                    ANY),
            Known.of(
                    "The proxy requests the description of a new instance, which may run a new version. If changed"
                            + " topologies are allowed, it holds back the join until it has the description.",
                    "heartbeat-of-a-new-process-that-is-reviewed",
                    "/03 StreamsGroupHeartbeat v1/(topologyDescriptionRequired|memberEpoch|heartbeatIntervalMs|status/0"
                            + "|endpointInformationEpoch|partitionsByUserEndpoint)",
                    ANY,
                    ANY),
            Known.of("An older broker has no static members in streams groups.", "heartbeat-static-.*", ANY, ANY, ANY),
            Known.of(
                    "An older broker does not support DeleteGroups v3, which adds an error message for each group.",
                    "delete-.*",
                    ".* DeleteGroups newest/results/[0-9]+/errorMessage",
                    "null",
                    "absent"),
            Known.of(
                    "The proxy follows the KIP: it deletes the description after the group and only logs a failure."
                            + " Kafka 4.4 deletes the description first, and keeps the group if that fails.",
                    "delete-where-the-plugin-.*",
                    "/0[45] (DeleteGroups|StreamsGroupDescribe) .*",
                    ANY,
                    ANY),
            Known.of(
                    "A proxy cannot know what the plugin has kept of an earlier group with the same id. So it also calls `deleteTopology` when a group is created.",
                    "calls-.*",
                    "/[0-9]+ calls when the group is created",
                    "\"set v[12]\"",
                    "\"delete, set v[12]\""),
            Known.of(
                    "If a client may push but not describe its group, the proxy cannot get the members from the"
                            + " broker. It then accepts a push only from a member whose heartbeat has succeeded on the"
                            + " same connection.",
                    "access-of-a-reader-(denied-to-describe|without-topics)",
                    "/(02|03|04|10) (StreamsGroupTopologyDescriptionUpdate|pushed|StreamsGroupDescribe).*",
                    ANY,
                    ANY),
            Known.of(
                    "The proxy repeats a member's assignment on a new connection, in case it was lost (`streams.repairs`).",
                    "repair-heartbeat-on-a-new-connection",
                    "/02 StreamsGroupHeartbeat v1/(active|standby|warmup)Tasks",
                    "null",
                    "\\[.*"),
            Known.of(
                    "The proxy lets a removed stream thread retry OffsetFetch instead of failing (`streams.repairs`).",
                    "repair-offset-fetch-of-a-stream-thread",
                    "/02 OffsetFetch v9/groups/0/errorCode",
                    "25",
                    "7"),
            Known.of(
                    "The proxy fences a member that joins with a stale epoch, so that it rejoins (`streams.repairs`).",
                    "repair-join-with-an-epoch",
                    "/01 StreamsGroupHeartbeat v1/errorCode",
                    "42",
                    "110"),
            Known.of(
                    "The proxy has the size limit of the KIP. Kafka 4.4 has none.",
                    "wire-push-larger-than-the-limit",
                    "/02 StreamsGroupTopologyDescriptionUpdate v0/.*",
                    "0|null",
                    "135|\".*420074 bytes.*358400 bytes.*\""),
            Known.of(
                    "Kafka 4.4 has no timeout for plugins. The proxy fails a push after its timeout.",
                    "plugin-never-answers",
                    "/02 StreamsGroupTopologyDescriptionUpdate v0",
                    "\"no response\"",
                    ".*\"errorCode\":135,.*did not respond within 6000 ms.*"),
            Known.of(
                    "If a plugin does not return a description in time, the proxy returns the status ERROR.",
                    "plugin-never-answers-a-look",
                    "/03 StreamsGroupDescribe v1",
                    "\"no response\"",
                    ".*\"topologyDescriptionStatus\":2,.*"),
            Known.of(
                    "For all other APIs, clients can use only the versions that the older broker supports.",
                    "wire-api-versions-v4",
                    "/01 ApiVersions v4/(?!StreamsGroup).*",
                    ANY,
                    ANY),
            Known.of(
                    "An older broker rejects ApiVersions v5. Clients then retry with v4.",
                    "wire-api-versions-v5",
                    "/01 ApiVersions v5/.*",
                    ANY,
                    ANY),
            Known.of(
                    "An older broker does not return the name of the assignor. The field is null.",
                    ANY,
                    ".* StreamsGroupDescribe v1/groups/[0-9]+/assignorName",
                    "\"sticky\"",
                    "null"),
            Known.of(
                    "An older broker does not increase the assignment epoch when a group becomes empty.",
                    ANY,
                    ".* StreamsGroupDescribe v./groups/[0-9]+/assignmentEpoch",
                    "3",
                    "2"));

    private final Set<Known> used = ConcurrentHashMap.newKeySet();

    static List<String> reasons() {
        return ALL.stream().map(Known::reason).distinct().toList();
    }

    boolean accept(Difference difference) {
        for (Known known : ALL) {
            if (known.covers(difference)) {
                used.add(known);
                return true;
            }
        }
        return false;
    }

    /** Returns the reasons of known differences that did not occur. They no longer apply and must be removed. */
    List<String> unusedReasons() {
        return ALL.stream()
                .filter(known -> !used.contains(known))
                .map(Known::reason)
                .toList();
    }
}
