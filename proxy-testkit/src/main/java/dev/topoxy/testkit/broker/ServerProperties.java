package dev.topoxy.testkit.broker;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Properties file of one node, with settings for a fast start, little memory and quick rebalances. */
final class ServerProperties {

    private ServerProperties() {}

    /**
     * Returns the text of the file.
     *
     * @param voters value of {@code controller.quorum.voters}
     * @param ports ports of this node by listener name
     */
    static String of(ClusterSpec spec, int nodeId, String voters, Map<String, Integer> ports, String logDirectory) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("node.id", Integer.toString(nodeId));
        all.put("process.roles", spec.controllerIds().contains(nodeId) ? "broker,controller" : "broker");
        all.put("controller.quorum.voters", voters);
        all.put("controller.listener.names", KafkaBroker.CONTROLLER);
        all.put("inter.broker.listener.name", KafkaBroker.INTERNAL);
        all.put("log.dirs", logDirectory);
        putListeners(all, spec, nodeId, ports);
        putTuning(all, spec.replicationFactor());
        spec.sasl().ifPresent(sasl -> putSasl(all, sasl));
        if (spec.version().equals(KafkaArtifacts.V2_8)) {
            useZooKeeper(all, spec, nodeId, ports);
        }
        all.putAll(spec.properties());
        return all.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().replace("\\", "\\\\"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Gives the controller's port to ZooKeeper, which runs in the JVM of a single broker. */
    private static void useZooKeeper(
            Map<String, String> all, ClusterSpec spec, int nodeId, Map<String, Integer> ports) {
        Map<String, Integer> ofBroker = new LinkedHashMap<>(ports);
        String port = String.valueOf(ofBroker.remove(KafkaBroker.CONTROLLER));
        putListeners(all, spec, nodeId, ofBroker);
        all.keySet()
                .removeAll(
                        List.of("node.id", "process.roles", "controller.quorum.voters", "controller.listener.names"));
        all.put("broker.id", Integer.toString(nodeId));
        all.put("zookeeper.connect", "127.0.0.1:" + port);
        all.put("zookeeper.connection.timeout.ms", "120000");
    }

    private static void putListeners(
            Map<String, String> all, ClusterSpec spec, int nodeId, Map<String, Integer> ports) {
        List<String> listeners = new ArrayList<>();
        List<String> advertised = new ArrayList<>();
        List<String> protocols = new ArrayList<>();
        ports.forEach((name, port) -> {
            if (name.equals(KafkaBroker.LINK)) {
                return;
            }
            listeners.add(name + "://127.0.0.1:" + port);
            if (!name.equals(KafkaBroker.CONTROLLER)) {
                String address = spec.advertisedListeners().getOrDefault(name, ClusterSpec.BOUND_ADDRESS);
                boolean advertisesBoundAddress = address.equals(ClusterSpec.BOUND_ADDRESS)
                        || (nodeId != spec.nodeIds().get(0) && !address.contains(ClusterSpec.NODE_ID));
                int ownPort = name.equals(KafkaBroker.LINKED) ? ports.getOrDefault(KafkaBroker.LINK, port) : port;
                advertised.add(name + "://"
                        + (advertisesBoundAddress
                                ? "127.0.0.1:" + ownPort
                                : address.replace(ClusterSpec.NODE_ID, Integer.toString(nodeId))));
            }
            boolean login = name.equals(KafkaBroker.CLIENT) && spec.sasl().isPresent();
            protocols.add(name + ":" + (login ? "SASL_PLAINTEXT" : "PLAINTEXT"));
        });
        if (!spec.controllerIds().contains(nodeId)) {
            protocols.add(KafkaBroker.CONTROLLER + ":PLAINTEXT");
        }
        all.put("listeners", String.join(",", listeners));
        all.put("advertised.listeners", String.join(",", advertised));
        all.put("listener.security.protocol.map", String.join(",", protocols));
    }

    private static void putTuning(Map<String, String> all, int replicationFactor) {
        String replicas = Integer.toString(replicationFactor);
        String inSync = Integer.toString(Math.max(1, replicationFactor - 1));
        all.put("default.replication.factor", replicas);
        all.put("offsets.topic.replication.factor", replicas);
        all.put("offsets.topic.num.partitions", "3");
        all.put("transaction.state.log.replication.factor", replicas);
        all.put("transaction.state.log.min.isr", inSync);
        all.put("transaction.state.log.num.partitions", "3");
        all.put("share.coordinator.state.topic.replication.factor", replicas);
        all.put("share.coordinator.state.topic.min.isr", inSync);
        all.put("share.coordinator.state.topic.num.partitions", "3");
        // By default, an idle controller writes and applies two records a second.
        all.put("metadata.max.idle.interval.ms", "10000");
        all.put("log.cleaner.dedupe.buffer.size", "4194304");
        all.put("group.initial.rebalance.delay.ms", "0");
        all.put("group.streams.initial.rebalance.delay.ms", "0");
        all.put("controlled.shutdown.enable", Boolean.toString(replicationFactor > 1));
    }

    private static void putSasl(Map<String, String> all, BrokerSasl sasl) {
        String users = sasl.plain().entrySet().stream()
                .map(user -> " user_" + user.getKey() + "=\"" + user.getValue() + "\"")
                .collect(Collectors.joining());
        String listener = "listener.name." + KafkaBroker.CLIENT.toLowerCase(Locale.ROOT) + ".";
        all.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        all.put(
                listener + "plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required" + users + ";");
        for (String mechanism : List.of("scram-sha-256", "scram-sha-512")) {
            all.put(
                    listener + mechanism + ".sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        }
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        // The internal listener has no login, so its user is ANONYMOUS.
        all.put(
                "super.users",
                Stream.concat(Stream.of("ANONYMOUS"), sasl.superUsers().stream())
                        .map(user -> "User:" + user)
                        .collect(Collectors.joining(";")));
    }

    /** Returns the arguments of StorageTool that create the SCRAM users. */
    static List<String> scramArguments(BrokerSasl sasl) {
        List<String> arguments = new ArrayList<>();
        sasl.scram().forEach((user, password) -> {
            for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
                arguments.addAll(List.of("--add-scram", mechanism + "=[name=" + user + ",password=" + password + "]"));
            }
        });
        return arguments;
    }
}
