package dev.topoxy.it.topics;

import static dev.topoxy.it.topics.Billing.COUNTS_AND_SUMS;
import static dev.topoxy.it.topics.Billing.LONGEST_WINDOW_AND_GRACE;
import static dev.topoxy.it.topics.Billing.ROUND;
import static dev.topoxy.it.topics.Billing.TABLES;
import static dev.topoxy.it.topics.Billing.WINDOWS_AND_JOINS;
import static dev.topoxy.it.topics.MovingTeam.topology;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.topics.Billing.Sinks;
import dev.topoxy.monitor.judge.impact.MoveCase;
import dev.topoxy.testkit.harness.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;

/** Follows docs/move.md for one team, section by section, and checks what the guide promises. */
final class Move {

    private static final String COPIER = "orders-copier";
    private static final String TRIAL = "invoices-trial";
    private static final String V2 = "-v2";

    private final MovingTeam team;
    private final MoveGuide guide;
    private final OrderProducer producer;
    private final boolean isClassic;

    /** The counts have windows, so they move to a multiple of their partitions. */
    private final int oldPartitions;

    private final boolean hasOtherPartitioner;
    private final Map<String, String> guarantee;

    /** What follows the names of the inputs of {@code billing2}. */
    private String inputSuffix = V2;

    private Set<String> firstMembers = Set.of();

    Move(MovingTeam team) {
        this.team = team;
        guide = team.guide;
        producer = team.producer;
        isClassic = team.protocol.equals("classic");
        oldPartitions = team.billing == COUNTS_AND_SUMS ? 3 : 4;
        hasOtherPartitioner = team.billing == TABLES && isClassic;
        boolean isExactlyOnce = (team.billing == TABLES) == isClassic;
        guarantee = Map.of("processing.guarantee", isExactlyOnce ? "exactly_once_v2" : "at_least_once");
    }

    void tables() throws Exception {
        startOldApplication(Map.of("cleanup.policy", "compact"));
        findCase();
        prepare();
        guide.paste("--create .*compact");
        copyRecords();
        undo();
        createTrialTopic();
        guide.paste("--create .*compact");
        copyRecords();
        assertUntouched();
        assertThat(latestRecords("orders-v2")).isEqualTo(latestRecords("orders"));

        pauseAndSwitchReaders();
        switchProducers();
        retire("orders");
        finish();
    }

    void countsAndSums() throws Exception {
        startOldApplication(Map.of());
        findCase();
        prepare();
        guide.paste("--create .*retention.ms=-1");
        copyRecords();
        assertUntouched();
        assertThat(team.read("orders-v2", Map.of("isolation.level", "read_uncommitted")))
                .as("the copies, with those that the crash has aborted")
                .hasSizeGreaterThan(team.read("orders-v2").size());

        pauseAndSwitchReaders();
        deployNew(Sinks.to(guide.named(TRIAL)));
        deployOld(Sinks.to(guide.named("invoices")));
        team.produce(2 * ROUND);

        pauseAndSwitchReaders();
        Map<String, String> archive = Map.of("group.id", guide.named("archive"));
        int archived = team.read("orders", archive).size();
        guide.paste("--reset-offsets");
        switchProducers();
        guide.expect(guide.paste("kafka-configs"), "Completed");
        retire("orders");
        finish();
        assertThat(team.read("orders-v2", archive)).hasSize(producer.sent().size() - archived);
    }

    void windowsAndJoins() throws Exception {
        Stream.of("payments", "prices", "valid")
                .forEach(topic -> team.environment.createTopic(guide.named(topic), oldPartitions));
        startOldApplication(Map.of());
        deployValidator("");
        findCase();
        prepare();
        for (String topic : List.of("orders", "payments", "valid")) {
            guide.paste("--create .*5242880$", line -> line.replace("orders", topic));
        }
        guide.paste("--create .*compact", line -> line.replace("orders", "prices"));
        Map<String, String> copierSettings = new HashMap<>(guide.settings(COPIER));
        copierSettings.put("application.id", guide.named("prices-copier"));
        team.start("prices-copier", topology(builder -> guide.call("pricesCopier", builder)), copierSettings);
        deployValidator(V2);
        deployNew(Sinks.to(guide.named(TRIAL)));
        awaitNoLag("--describe --group " + COPIER, "prices-copier");
        awaitNoLag(groupTool() + ".*--describe --group billing", "billing2");
        producer.deploy(
                (client, input) -> guide.call(input.topic(), client, input.timestamp(), input.key(), input.value()));
        compareWindowsAfter(producer.tick());
        assertThat(team.members("billing")).isEqualTo(firstMembers);

        // Falls inside two hopping windows, and between an order and its payment.
        int cutoff = producer.tick() / 10 * 10 + 53;
        producer.runUntil(cutoff);
        deployOld(atCutoff("billing", cutoff));
        deployNew(atCutoff("billing2", cutoff));
        // A backlog of the stateless application, far longer than the grace period behind it.
        team.streams("validator-v2").pause();
        team.produce(cutoff + LONGEST_WINDOW_AND_GRACE + 2 * ROUND - producer.tick());
        team.streams("validator-v2").resume();

        writeOnly(V2);
        awaitNoLag(groupTool() + ".*--describe --group billing", "validator");
        team.stop("validator");
        awaitNoLag(groupTool() + ".*--describe --group billing", "billing");
        team.stop("billing");
        deployNew(Sinks.to(guide.named("invoices")));
        team.stop("prices-copier");
        retire("orders", "payments", "prices", "valid");
        team.produce(2 * ROUND);
        producer.pause();
        producer.send(Billing.closing(producer.tick()));
        team.awaitExactResults();
    }

    void rename() throws Exception {
        inputSuffix = "";
        startOldApplication(Map.of());
        CommandResult check =
                team.gateway.run("check-topology", List.of(guide.named("billing2"), topologyOption(), "--allow-new"));
        assertThat(check.exitCode()).as(check.output()).isZero();

        createTrialTopic();
        deployNew(Sinks.to(guide.named(TRIAL)));
        assertUntouched();
        assertThat(team.results(TRIAL)).as("all output, again").isEqualTo(team.results("invoices"));
        pauseAndSwitchReaders();
        producer.resume();
        retire();
        finish();
    }

    private void startOldApplication(Map<String, String> inputSettings) throws Exception {
        Map<String, String> settings = new HashMap<>(inputSettings);
        settings.put("max.message.bytes", "5242880");
        team.environment.createTopics(
                List.of(new NewTopic(guide.named("orders"), oldPartitions, (short) 1).configs(settings)));
        team.environment.createTopic(guide.named("invoices"), 4);
        writeOnly("");
        producer.send(team.billing.history());
        deployOld(Sinks.to(guide.named("invoices")));
        firstMembers = team.members("billing");
        team.produce(2 * ROUND);
    }

    private void writeOnly(String suffix) {
        boolean usesCrc32 = hasOtherPartitioner && suffix.isEmpty();
        producer.deploy((client, input) -> client.send(OrderProducer.record(
                guide.named(input.topic() + suffix),
                usesCrc32 ? OrderProducer.crc32Partition(input.key(), oldPartitions) : null,
                input)));
    }

    private Topology code(String suffix, Sinks sinks) {
        return topology(builder -> team.billing.build(builder, input -> guide.named(input + suffix), sinks));
    }

    private void deployOld(Sinks sinks) {
        team.deploy("billing", code("", sinks), guarantee);
    }

    private void deployNew(Sinks sinks) {
        Map<String, String> settings = new HashMap<>(guarantee);
        settings.putAll(guide.settings("billing2"));
        team.deploy("billing2", code(inputSuffix, sinks), settings);
    }

    private void deployValidator(String suffix) {
        Topology topology = topology(
                builder -> builder.stream(guide.named("orders" + suffix)).to(guide.named("valid" + suffix)));
        team.deploy("validator" + suffix, topology, Map.of());
    }

    private Sinks atCutoff(String application, int tick) {
        return new Sinks(
                results -> {},
                (windowed, joined) -> guide.call(application, windowed, joined, Billing.timestampOf(tick)));
    }

    private void findCase() throws IOException {
        if (isClassic) {
            List<String> arguments = List.of(guide.named("billing"), topologyOption(), "--running");
            team.patiently("the published topology")
                    .untilAsserted(() -> assertThat(team.gateway
                                    .run("publish-topology", arguments)
                                    .output())
                            .contains("It is shown"));
        }
        team.patiently("the case").untilAsserted(() -> {
            String answer =
                    guide.topoxy("topic orders --partitions", line -> line).output();
            assertThat(answer).contains(MoveCase.valueOf(team.billing.name()).guide());
            if (team.billing == WINDOWS_AND_JOINS) {
                guide.expect(answer, "To move");
            }
        });
    }

    /** Writes the topology of the old application to a file. */
    private String topologyOption() throws IOException {
        String text = code("", Sinks.to(guide.named("invoices"))).describe().toString();
        return "--topology=" + Files.writeString(guide.file("topology.txt"), text);
    }

    private void prepare() throws IOException {
        guide.expect(guide.paste("--describe --topic"), "PartitionCount");
        createTrialTopic();
    }

    private void createTrialTopic() throws IOException {
        guide.expect(guide.paste("--create --topic " + TRIAL), "Created");
    }

    private void copyRecords() throws Exception {
        checkRecords();
        Topology copier = topology(builder -> guide.call("ordersCopier", builder));
        if (team.billing == COUNTS_AND_SUMS) {
            crashOnce(copier);
        }
        team.start(COPIER, copier, guide.settings(COPIER));
        deployNew(Sinks.to(guide.named(TRIAL)));
        team.produce(2 * ROUND);
    }

    private void checkRecords() {
        CommandResult check =
                guide.topoxy("check-copy", line -> line.replace("--partitions 4", "--partitions " + oldPartitions));
        if (team.billing == TABLES) {
            assertThat(check.exitCode()).as(check.output()).isEqualTo(4);
            String findings = check.output().replaceAll("\\s+", " ");
            assertThat(findings).contains("without a timestamp").doesNotContain("above max.request.size");
            assertThat(findings.contains("in another partition")).as(findings).isEqualTo(hasOtherPartitioner);
        } else {
            guide.expect(check.output(), "Yes");
        }
    }

    /** Lets the copier crash in its backlog, with copies on the broker that it has not committed. */
    private static void crashOnce(Topology copier) {
        AtomicInteger copies = new AtomicInteger();
        ProcessorSupplier<Object, Object, Void, Void> crash = () -> record -> {
            if (copies.incrementAndGet() == 400) {
                // Lets the producer send what it has buffered.
                LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
                throw new MovingTeam.Crash();
            }
        };
        copier.addProcessor("crash", crash, "KSTREAM-SOURCE-0000000000");
    }

    /** Gives up before the switch, and leaves only the old application. */
    private void undo() throws Exception {
        team.stop("billing2");
        team.stop(COPIER);
        var admin = team.environment.admin;
        admin.deleteConsumerGroups(List.of(guide.named("billing2"), guide.named(COPIER)))
                .all()
                .get();
        List<String> created = team.topics().stream()
                .filter(topic -> topic.matches(".*(billing2-.*|-v2|-trial)"))
                .toList();
        admin.deleteTopics(created).all().get();
        team.patiently("the deletion")
                .untilAsserted(() -> assertThat(team.topics()).doesNotContainAnyElementsOf(created));
    }

    /** Pauses the producer. The old application has not restarted, its results are exact, and the new ones agree. */
    private void assertUntouched() throws Exception {
        producer.pause();
        team.awaitExactResults();
        assertThat(team.members("billing")).isEqualTo(firstMembers);
        Map<String, String> latest = latestResults("invoices");
        team.patiently("the same results in the trial topic")
                .untilAsserted(() -> assertThat(latestResults(TRIAL)).isEqualTo(latest));
    }

    private Map<String, String> latestResults(String topic) {
        Map<String, String> latest = new HashMap<>();
        team.results(topic).forEach((name, results) -> latest.put(name, results.get(results.size() - 1)));
        return latest;
    }

    /** Describes the last record of each key. One that had no timestamp has the present time in the copy. */
    private Map<String, String> latestRecords(String topic) {
        return team.read(topic).stream()
                .collect(Collectors.toMap(
                        ConsumerRecord::key,
                        record -> "%d %s %s"
                                .formatted(
                                        String.valueOf(record.value()).hashCode(),
                                        record.headers(),
                                        record.key().endsWith("timeless") ? "" : record.timestamp()),
                        (earlier, later) -> later));
    }

    /** Waits until both applications have written the same results for whole windows and joins after a tick. */
    private void compareWindowsAfter(int tick) throws Exception {
        team.produce(2 * LONGEST_WINDOW_AND_GRACE);
        List<Billing.Input> inputs = new ArrayList<>(producer.sent());
        inputs.addAll(Billing.closing(producer.tick()));
        Map<String, List<String>> expected = new HashMap<>(team.billing.expected(inputs));
        expected.keySet().removeIf(name -> tickOf(name) >= tick + LONGEST_WINDOW_AND_GRACE);
        team.patiently("the old results")
                .untilAsserted(() -> assertThat(team.results("invoices")).containsAllEntriesOf(expected));
        expected.keySet().removeIf(name -> tickOf(name) < tick);
        team.patiently("the new results")
                .untilAsserted(() -> assertThat(team.results(TRIAL)).containsAllEntriesOf(expected));
    }

    private static int tickOf(String name) {
        return Integer.parseInt(name.substring(name.indexOf('@') + 1));
    }

    private void pauseAndSwitchReaders() throws Exception {
        team.produce(ROUND);
        producer.pause();
        if (!inputSuffix.isEmpty()) {
            guide.expect(awaitNoLag("--describe --group " + COPIER), "LOG-END-OFFSET");
        }
        String lags = awaitNoLag(groupTool() + ".*--describe --group billing");
        assertThat(lags).containsPattern("billing-\\w+-repartition").containsPattern("billing2-\\w+-repartition");
        team.stop("billing");
        deployNew(Sinks.to(guide.named("invoices")));
    }

    private String groupTool() {
        return isClassic ? "kafka-consumer-groups" : "kafka-streams-groups";
    }

    private String awaitNoLag(String command, String... onlyGroups) {
        String groups = Stream.of(onlyGroups).map(group -> " --group " + group).collect(Collectors.joining());
        // On a busy machine, a tool can time out.
        return team.patiently("no lag")
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(
                        () -> guide.paste(
                                command, line -> groups.isEmpty() ? line : line.replaceFirst(" --group .*", groups)),
                        this::showsNoLag);
    }

    /** Reads the table of either tool. The inputs of the old application are written without transactions. */
    private boolean showsNoLag(String table) {
        List<String[]> rows = table.lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(cells -> cells.length > 3 && cells[2].matches("\\d+"))
                .toList();
        boolean hasOffsets = table.contains("LOG-END-OFFSET");
        return !rows.isEmpty()
                && rows.stream().allMatch(cells -> {
                    String lag = cells[hasOffsets ? 5 : 3];
                    boolean hasMarkers = guarantee.containsValue("exactly_once_v2")
                            ? !cells[1].matches(".*(orders|payments|prices|valid)")
                            : cells[1].endsWith(V2);
                    return lag.equals("0")
                            || (lag.equals("1") && hasMarkers)
                            || (lag.equals("-") && cells[4].equals("0"));
                });
    }

    private void switchProducers() {
        team.stop(COPIER);
        writeOnly(V2);
        producer.resume();
    }

    private void retire(String... oldInputs) throws Exception {
        String neighbor = startNeighbor();
        String lookalike = guide.named(TRIAL).replace('.', '-');
        team.environment.createTopic(lookalike, 1);
        List<String> before = team.topics();

        guide.paste("--list");
        List<String> lines = new ArrayList<>(Files.readAllLines(guide.file("retired.txt")));
        assertThat(lines).contains(neighbor);
        lines.add(guide.named(TRIAL));
        Stream.of(oldInputs).map(guide::named).forEach(lines::add);
        team.patiently("the owners of the changelogs").untilAsserted(() -> {
            guide.expect(checkDeletion(guide.named("billing-totals-changelog")), "loses state");
            assertThat(checkDeletion(neighbor)).contains(guide.named("billing-eu: loses state"));
        });
        lines.removeIf(topic -> checkDeletion(topic).contains(guide.named("billing-eu:")));
        Files.write(guide.file("retired.txt"), lines);

        guide.expect(guide.paste(groupTool() + ".*--delete"), "Deletion");
        if (team.billing != WINDOWS_AND_JOINS && !inputSuffix.isEmpty()) {
            assertThat(guide.paste("kafka-consumer-groups.*--delete", line -> line.replace("billing", COPIER)))
                    .contains("successful");
        }
        assertThat(guide.paste("--delete --topic")).isEmpty();

        List<String> remaining = before.stream()
                .filter(topic -> topic.matches(".*\\.(invoices|billing2-.*|billing-eu-.*|\\w+-v2|orders-eu)")
                        || (inputSuffix.isEmpty() && topic.endsWith(".orders")))
                .toList();
        team.patiently("the deletion")
                .untilAsserted(() -> assertThat(team.topics()).containsExactlyInAnyOrderElementsOf(remaining));
        assertThat(team.environment.admin.listTopics().names().get()).contains(lookalike);
        team.stop("billing-eu");
    }

    /** Starts another application whose name begins with that of the old one, and returns its changelog. */
    private String startNeighbor() {
        String input = guide.named("orders-eu");
        team.environment.createTopic(input, 1);
        team.deploy(
                "billing-eu",
                topology(builder -> builder.stream(input).groupByKey().count(Materialized.as("totals"))),
                Map.of());
        return guide.named("billing-eu-totals-changelog");
    }

    private String checkDeletion(String topic) {
        String nameInGuide = topic.substring(topic.lastIndexOf('.') + 1);
        return guide.topoxy("topoxy .*--delete", line -> line.replace("billing-totals-changelog", nameInGuide))
                .output();
    }

    private void finish() throws Exception {
        team.produce(2 * ROUND);
        producer.pause();
        team.awaitExactResults();
    }
}
