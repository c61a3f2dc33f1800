package dev.topoxy.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several proxy processes with a Kafka store. */
class KafkaStoreFleetIT {

    private static final int PUSHES = 1_000;
    private static final int KILLS = 5;
    private static final int APPLICATIONS = 20;
    private static final int PROXIES = 3;
    private static final Pattern PUSH_REQUEST =
            Pattern.compile("requested the topology description of group 'fleet-(\\d+)'");

    @TempDir
    Path directory;

    private ProxyProcess proxy(KafkaCluster cluster, String name, String topic, Map<String, String> environment)
            throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config =
                Files.writeString(directory.resolve(name + ".yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config:
                        topic: %s
                """.formatted(cluster.bootstrap(), listen, topic));
        return ProxyProcess.start(
                List.of("--config", config.toString()), environment, listen, directory.resolve(name + ".log"));
    }

    @Test
    void no_acknowledged_push_is_lost_when_a_proxy_is_killed() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        Random random = new Random(42);
        try (ProxyProcess proxy = proxy(cluster, "killed", "store-killed", Map.of())) {
            List<ReconnectingMember> members = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                members.add(new ReconnectingMember(proxy.bootstrap(), "killed-" + i));
                members.get(i).heartbeat();
            }
            Map<String, String> acknowledged = new HashMap<>();
            Map<String, String> attempted = new HashMap<>();
            int pushed = 0;
            for (int kill = 0; kill <= KILLS; kill++) {
                AtomicBoolean killed = new AtomicBoolean();
                Thread killer = new Thread(() -> {
                    killed.set(true);
                    proxy.kill9();
                });
                int until = kill == KILLS ? PUSHES : (kill + 1) * PUSHES / (KILLS + 1) + random.nextInt(50);
                try {
                    while (pushed < PUSHES) {
                        if (pushed == until && !killed.get() && kill < KILLS) {
                            // On a slow machine, the pushes and a restart together outlast the session timeout.
                            for (ReconnectingMember member : members) {
                                member.heartbeat();
                            }
                            killer.start();
                        }
                        ReconnectingMember member = members.get(pushed % members.size());
                        String source = "source-" + pushed++;
                        attempted.put(member.group(), source);
                        assertThat(member.push(source)).isEqualTo(Errors.NONE);
                        acknowledged.put(member.group(), source);
                    }
                } catch (IOException e) {
                    assertThat(killed).isTrue();
                }
                killer.join();
                if (kill < KILLS) {
                    proxy.restart();
                }
                for (ReconnectingMember member : members) {
                    if (kill < KILLS) {
                        member.reconnect();
                    }
                    String group = member.group();
                    assertThat(member.describedSource())
                            .isIn(acknowledged.getOrDefault(group, ""), attempted.getOrDefault(group, ""));
                    // On a slow machine, the test outlasts the session timeout.
                    member.heartbeat();
                }
            }
            assertThat(pushed).isEqualTo(PUSHES);
            for (ReconnectingMember member : members) {
                member.close();
            }
        }
    }

    /** Runs twenty applications with two instances each, which use different proxies. */
    @Test
    void several_proxies_request_few_pushes_and_return_the_same_descriptions() throws Exception {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3).withNodes(1, 2, 3);
        List<ProxyProcess> proxies = new ArrayList<>();
        List<StreamsApp> instances = new ArrayList<>();
        try (KafkaCluster cluster = KafkaCluster.start(spec)) {
            cluster.createTopics(
                    2,
                    IntStream.range(0, APPLICATIONS)
                            .boxed()
                            .flatMap(i -> Stream.of("fleet-in-" + i, "fleet-out-" + i))
                            .toArray(String[]::new));
            for (int i = 0; i < PROXIES; i++) {
                proxies.add(proxy(cluster, "fleet-" + i, "store-fleet", Map.of("TOPOXY_LOG_LEVEL", "DEBUG")));
            }
            for (int i = 0; i < APPLICATIONS; i++) {
                instances.add(instance(proxies.get(i % PROXIES), i));
                instances.add(instance(proxies.get((i + 1) % PROXIES), i));
            }
            instances.forEach(StreamsApp::awaitRunning);
            for (int i = 0; i < APPLICATIONS; i++) {
                String group = "fleet-" + i;
                Set<TopologyDescription> responses = new HashSet<>();
                for (ProxyProcess proxy : proxies) {
                    try (ReconnectingMember reader = new ReconnectingMember(proxy.bootstrap(), group)) {
                        responses.add(Awaitility.await()
                                .ignoreExceptions()
                                .until(() -> reader.described().topologyDescription(), Objects::nonNull));
                    }
                }
                assertThat(responses).hasSize(1);
                assertThat(responses.toString()).contains("fleet-in-" + i, "fleet-step-" + i, "fleet-out-" + i);
            }

            int[] before = pushRequests();
            // No other push is requested during the next two heartbeats of each instance.
            Awaitility.await().during(Duration.ofSeconds(10)).until(() -> Arrays.equals(before, pushRequests()));
            System.out.printf(
                    "%d applications received %d push requests, by application: %s%n",
                    APPLICATIONS, IntStream.of(before).sum(), Arrays.toString(before));
            // Each of the two proxies of an application may request a push at the first join, and another one if the
            // group was empty before.
            assertThat(IntStream.of(before)).allMatch(pushes -> pushes >= 1 && pushes <= 4);
        } finally {
            instances.parallelStream().forEach(StreamsApp::close);
            proxies.forEach(ProxyProcess::kill9);
        }
    }

    private static StreamsApp instance(ProxyProcess proxy, int application) {
        return StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), "fleet-" + application)
                .withTopology(topics -> {
                    StreamsBuilder builder = new StreamsBuilder();
                    builder.stream("fleet-in-" + application, Consumed.with(Serdes.String(), Serdes.String()))
                            .mapValues(value -> value, Named.as("fleet-step-" + application))
                            .to("fleet-out-" + application, Produced.with(Serdes.String(), Serdes.String()));
                    return builder.build();
                }));
    }

    /** Returns the number of push requests for each application, from the DEBUG logs of the proxies. */
    private int[] pushRequests() throws IOException {
        int[] counts = new int[APPLICATIONS];
        for (int i = 0; i < PROXIES; i++) {
            for (String line : Files.readAllLines(directory.resolve("fleet-" + i + ".log"))) {
                Matcher matcher = PUSH_REQUEST.matcher(line);
                if (matcher.find()) {
                    counts[Integer.parseInt(matcher.group(1))]++;
                }
            }
        }
        return counts;
    }
}
