package dev.topoxy.bench;

import dev.topoxy.testkit.Coordinators;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.RawClient;
import dev.topoxy.testkit.RawMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the processor time per heartbeat, including network I/O, for a proxy with 10 and with 10,000 groups that
 * have stored descriptions.
 */
final class HeartbeatsMeasurement implements AutoCloseable {

    private static final String TOPIC = "bench-heartbeats";
    private static final int BEATS = 20_000;
    private static final double MICROS_PER_SECOND = 1e6;

    /** Number of pending heartbeats, each of another group. */
    private static final int BATCH = 10;

    private record Subject(String name, ProxyProcess proxy, RawClient client, List<RawMember> members) {}

    private final Testbed testbed;
    private final BenchResults samples;
    private final List<Subject> subjects = new ArrayList<>();

    HeartbeatsMeasurement(Testbed testbed, BenchResults samples) {
        this.testbed = testbed;
        this.samples = samples;
    }

    /** Joins each group with one member and pushes its description. */
    void prepare() throws IOException {
        Coordinators.awaitReady(testbed.cluster());
        testbed.cluster().createTopics(1, TOPIC);
        for (String store : List.of("file", "kafka")) {
            for (int groups : List.of(BATCH, 10_000)) {
                Subject subject = start(store, groups);
                subjects.add(subject);
                for (int i = 0; i < groups; i++) {
                    RawMember member = RawMember.of(subject.client, store + "-" + groups + "-" + i, "member");
                    member.join(TOPIC);
                    var pushed = member.push(TOPIC);
                    if (pushed.errorCode() != 0) {
                        throw new IllegalStateException("A description was rejected: " + pushed.errorMessage());
                    }
                    subject.members.add(member);
                }
            }
        }
    }

    private Subject start(String store, int groups) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String name = store + ", " + groups + " groups";
        Path place = Files.createTempDirectory(testbed.directory(), "heartbeats-");
        String where = store.equals("file") ? "directory: " + place : "topic: " + place.getFileName();
        Path config =
                Files.writeString(place.resolve("topoxy.yaml"), """
                    admin: {listen: none}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: %s
                          plugin.config: {%s}
                    """.formatted(testbed.direct(), listen, store, where));
        ProxyProcess proxy = ProxyProcess.withConfig(config, listen, place.resolve("topoxy.log"));
        return new Subject(name, proxy, RawClient.connect(listen), new ArrayList<>());
    }

    void round(int round) throws IOException {
        for (Subject subject : subjects) {
            CpuClock cpu = new CpuClock(subject.proxy.jvm().pid());
            for (int sent = 0; sent < BEATS; sent += BATCH) {
                int first = sent % subject.members.size();
                List<RawMember> batch = subject.members.subList(first, first + BATCH);
                for (RawMember member : batch) {
                    member.sendHeartbeat();
                }
                for (RawMember member : batch) {
                    if (member.readHeartbeat().errorCode() != 0) {
                        throw new IllegalStateException("A heartbeat failed");
                    }
                }
            }
            double micros = cpu.seconds() / BEATS * MICROS_PER_SECOND;
            samples.add(new Sample(Workloads.HEARTBEATS, subject.name, round, BenchMetric.CPU_MICROS, micros));
        }
    }

    @Override
    public void close() throws IOException {
        for (Subject subject : subjects) {
            subject.client.close();
            subject.proxy.close();
        }
    }
}
