package dev.topoxy.monitor.share.fleet;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.telemetry.MetricsExchange;
import dev.topoxy.monitor.observe.telemetry.MetricsReport;
import dev.topoxy.monitor.observe.telemetry.MetricsReports;
import dev.topoxy.monitor.observe.telemetry.VerifiedClients;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.LoggerFactory;

/**
 * Encodes, sends and decodes the messages between the proxies of a fleet, which are the proxies that keep their
 * topology descriptions in the same Kafka topic. These proxies regularly send each other a summary of each group: its
 * members, tasks and rebalances, and the metrics of its clients. They also send the clients that may report metrics
 * (see {@link VerifiedClients}). Received messages are untrusted, because other programs can write to the topic that
 * carries them. Thread-safe.
 *
 * <p>A message starts with its version and the id of its proxy. In a summary, the deflated fields follow. All releases
 * ignore any bytes after the fields that they know. So to extend a summary, append a field or add a section to
 * {@link SummarySections}. You can also add a Kafka record header to any message. Only a change to existing fields
 * needs a new version. Proxies ignore messages with a version that they do not know.
 */
public final class FleetExchange implements FleetTransport.Receiver, AutoCloseable {

    /** First byte of a summary. */
    private static final byte VERSION = 1;

    /** First byte of a message with the fingerprints of verified clients. Such a message belongs to no group. */
    private static final byte CLIENTS = -1;

    private static final int CLIENTS_PER_MESSAGE = 1_000;

    /** Size of the first byte of a message and the id of its proxy. */
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

    /** Upper limit for the size of an inflated summary, even if the heap has room for more. */
    private static final int MAX_SUMMARY_BYTES = 20 << 20;

    /**
     * How long {@code close} waits for the last summaries. On a busy machine, an earlier round may still be running.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(8);

    /** The shorter wait that applies while this proxy is cut off, because its summaries will probably not arrive. */
    private static final Duration CLOSE_TIMEOUT_IF_CUT_OFF = Duration.ofSeconds(1);

    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(FleetExchange.class), Duration.ofHours(1));

    private final Fleet fleet;
    private final Mode mode;
    private final SummaryCoverage coverage;
    private final Optional<MetricsExchange> metrics;
    private final int maxSummaryBytes;

    /** Holds the summary that is being received, unless it is unusually large. */
    private final byte[] inflated = new byte[64 * 1024];

    private final LongSupplier nanoTime;
    private final InstantSource clock;

    /** The groups of the last round of summaries. Only used by the thread that sends. */
    private Set<String> summarized = Set.of();

    private Optional<FleetTransport> transport = Optional.empty();
    private Optional<TaskQueue> sender = Optional.empty();

    /**
     * Creates an exchange that does nothing until {@link #join} is called.
     *
     * @param metrics metrics of the clients; empty if this proxy does not request any
     * @param metricsShare the memory budget for metrics, which determines how large a summary may be
     * @param clock clock of the fleet's groups
     */
    public FleetExchange(
            Fleet fleet,
            Mode mode,
            Optional<MetricsExchange> metrics,
            HeapShare metricsShare,
            LongSupplier nanoTime,
            InstantSource clock) {
        this.fleet = fleet;
        this.mode = mode;
        this.coverage = new SummaryCoverage(mode, fleet.interval(), nanoTime);
        this.metrics = metrics;
        this.maxSummaryBytes = (int) Math.min(MAX_SUMMARY_BYTES, metricsShare.capacity() / 2);
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    /** Starts to exchange summaries with the other proxies, and sends them from the given queue. */
    public void join(FleetTransport.Connector connector, TaskQueue queue) {
        fleet.expectOthers();
        transport = connector.open(mode != Mode.GATEWAY, fleet.interval(), this);
        transport.ifPresent(opened -> {
            fleet.readWith(coverage);
            queue.repeat(fleet::interval, () -> send(opened));
            sender = Optional.of(queue);
        });
    }

    private void send(FleetTransport opened) {
        try {
            sendRound(opened::send);
            opened.flush();
        } catch (IOException | RuntimeException e) {
            log.warn("send", "Could not summarize the members and metrics of a group. Trying again.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends the verified clients and a summary of each group. Stops at the first message that cannot be sent. For a
     * group that this proxy has forgotten, sends an empty summary. Otherwise, the other proxies would assume that this
     * proxy has crashed.
     *
     * @param out sends a message about a group, and returns false if it cannot
     */
    void sendRound(BiPredicate<String, byte[]> out) throws IOException {
        if (!clientMessages().stream().allMatch(message -> out.test("", message))) {
            return;
        }
        Set<String> here = groupIdsHere();
        Set<String> ids = new HashSet<>(here);
        ids.addAll(summarized);
        Set<String> sent = new HashSet<>();
        for (String groupId : ids) {
            fleet.recordLostMembers(groupId);
            Optional<byte[]> summary = here.contains(groupId) ? summary(groupId) : Optional.empty();
            if (summary.isPresent()) {
                sent.add(groupId);
            } else if (summarized.contains(groupId)) {
                summary = Optional.of(encode(Membership.NONE, MetricsReports.NONE, Map.of()));
            }
            if (summary.isPresent() && !out.test(groupId, summary.get())) {
                return;
            }
        }
        summarized = sent;
    }

    /**
     * Returns the groups that get a summary, in a new set. A snapshot alone is no reason for a summary, because some
     * features have one for any group id.
     */
    private Set<String> groupIdsHere() {
        Set<String> ids = fleet.sections().groupIds();
        ids.addAll(fleet.groups().groupIds());
        metrics.ifPresent(exchange -> ids.addAll(exchange.table().groupIdsUsedHere()));
        return ids;
    }

    /**
     * Returns messages with the clients that this proxy has verified. A sidecar sends none, because its clients use no
     * other proxy.
     */
    private List<byte[]> clientMessages() {
        if (mode == Mode.SIDECAR) {
            return List.of();
        }
        List<Long> all =
                metrics.map(exchange -> exchange.clients().fingerprints()).orElse(List.of());
        List<byte[]> messages = new ArrayList<>();
        for (int first = 0; first < all.size(); first += CLIENTS_PER_MESSAGE) {
            List<Long> part = all.subList(first, Math.min(all.size(), first + CLIENTS_PER_MESSAGE));
            ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + part.size() * Long.BYTES);
            message.put(header(CLIENTS));
            part.forEach(message::putLong);
            messages.add(message.array());
        }
        return messages;
    }

    private byte[] header(byte format) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .put(format)
                .putLong(fleet.self.getMostSignificantBits())
                .putLong(fleet.self.getLeastSignificantBits())
                .array();
    }

    /** Returns this proxy's summary of a group, or empty if there is nothing to report. */
    Optional<byte[]> summary(String groupId) throws IOException {
        Membership membership = fleet.groups().membership(groupId).orElse(Membership.NONE);
        Optional<MetricsReports> reports =
                metrics.flatMap(exchange -> exchange.table().reportsReceivedHere(groupId));
        Map<String, Record> snapshots = fleet.sections().snapshots(groupId);
        if (membership.members().isEmpty()
                && membership.rebalances().isEmpty()
                && reports.isEmpty()
                && snapshots.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(encode(membership, reports.orElse(MetricsReports.NONE), snapshots));
    }

    private byte[] encode(Membership membership, MetricsReports reports, Map<String, Record> features)
            throws IOException {
        Map<String, Record> snapshots = new TreeMap<>(features);
        snapshots.put(SummarySections.MEMBERSHIP, membership);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(header(VERSION));
        try (MessageOutput out = new MessageOutput(bytes)) {
            SummaryPreamble.writeEmpty(out);
            out.writeBoolean(metrics.isPresent());
            if (metrics.isPresent()) {
                ReportsCodec.write(reports, nanoTime.getAsLong(), out);
            }
            SummarySections.write(snapshots, clock.instant(), out);
        }
        return bytes.toByteArray();
    }

    @Override
    public GroupSubscription subscription() {
        return coverage.subscription(this::groupIdsHere);
    }

    @Override
    public void receiving(GroupSubscription subscription) {
        coverage.receiving(subscription);
        if (!subscription.isAll()) {
            for (Summaries.Source source : fleet.retain(subscription::includes)) {
                metrics.ifPresent(
                        exchange -> exchange.table().replace(source.groupId(), source.proxy(), MetricsReports.NONE));
            }
        }
    }

    @Override
    public void cutOff(String reason) {
        coverage.cutOff(reason);
    }

    @Override
    public void skippedOwn() {
        fleet.messageReceived();
    }

    /** Handles a message that another proxy, or anyone else, has written. */
    @Override
    public void receive(String groupId, byte[] message) {
        fleet.messageReceived();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(message);
            byte format = bytes.get();
            if (format != VERSION && format != CLIENTS) {
                fleet.summaryIgnored();
                log.warn(
                        "version",
                        "Ignored a message of another proxy, because its version {} is unknown. Members and metrics"
                                + " may be missing. Upgrade this proxy.",
                        format);
                return;
            }
            Uuid proxy = new Uuid(bytes.getLong(), bytes.getLong());
            if (proxy.equals(fleet.self) || proxy.equals(MetricsReport.HERE)) {
                return;
            }
            if (format == CLIENTS) {
                metrics.ifPresent(exchange -> readClients(bytes, exchange.clients()));
            } else {
                var deflated = new ByteArrayInputStream(message, bytes.position(), bytes.remaining());
                readSummary(groupId, proxy, new MessageInput(deflated, maxSummaryBytes, inflated));
            }
        } catch (MessageInput.TooLargeException e) {
            fleet.summaryTooLarge(groupId);
            metrics.ifPresent(exchange -> exchange.table().markSharedMissing(groupId, maxSummaryBytes));
            log.warn(
                    "size",
                    "Ignored the summary of a group from another proxy, because it is too large for the heap. Raise"
                            + " -Xmx.");
        } catch (IOException | RuntimeException e) {
            fleet.summaryIgnored();
            log.warn("receive", "Ignored the summary of a group from another proxy: {}", e.toString());
        }
    }

    private static void readClients(ByteBuffer fingerprints, VerifiedClients clients) {
        for (int i = 0; i < CLIENTS_PER_MESSAGE && fingerprints.hasRemaining(); i++) {
            clients.addFromOtherProxy(fingerprints.getLong());
        }
    }

    private void readSummary(String groupId, Uuid proxy, MessageInput in) throws IOException {
        SummaryPreamble.skip(in);
        Optional<MetricsReports> reports =
                in.readBoolean() ? Optional.of(ReportsCodec.read(in, proxy, nanoTime.getAsLong())) : Optional.empty();
        long sentMillis = SummarySections.readSentMillis(in);
        Delivery delivery = fleet.deliveryOf(groupId, proxy, sentMillis);
        // Metrics describe the present, so those of a summary whose successor is already due are left out.
        if (reports.isPresent() && delivery.delay().compareTo(fleet.interval()) <= 0) {
            metrics.ifPresent(exchange -> exchange.table().replace(groupId, proxy, reports.get()));
        }
        Instant sentHere = clock.instant().minus(delivery.delay());
        Map<String, Record> snapshots = fleet.sections().read(in, Instant.ofEpochMilli(sentMillis), sentHere);
        if (!(snapshots.remove(SummarySections.MEMBERSHIP) instanceof Membership membership)) {
            throw new IOException("its members are missing or unreadable");
        }
        fleet.replace(groupId, proxy, membership, snapshots, delivery);
    }

    /**
     * Stops the exchange after a final round of summaries, so that members that have just left do not count as lost.
     */
    @Override
    public void close() {
        sender.ifPresent(queue -> {
            queue.executeAndWait(
                    () -> transport.ifPresent(this::send),
                    coverage.isCutOff() ? CLOSE_TIMEOUT_IF_CUT_OFF : CLOSE_TIMEOUT);
            queue.close();
        });
        transport.ifPresent(FleetTransport::close);
    }
}
