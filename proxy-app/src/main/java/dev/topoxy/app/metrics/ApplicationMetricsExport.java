package dev.topoxy.app.metrics;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.StoreGauges;
import dev.topoxy.monitor.report.alert.ChatText;
import dev.topoxy.monitor.report.alert.PageLinks;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes {@code /metrics/applications}: the lag, rates and problems of Streams applications in the Prometheus text
 * format. To save memory, computes and writes the values of one group at a time.
 *
 * <p>Values are summed over members and tasks, so that a rebalance creates no new time series. Only stream time is
 * exported by task.
 *
 * <p>Prometheus must be able to add up the values of all proxies without counting anything twice. Each proxy therefore
 * exports only the client metrics that it has received itself, and each partition's lag is exported by only one proxy.
 * Problems, thread activities and the status describe a whole application, so several proxies may export the same
 * values for them.
 */
public final class ApplicationMetricsExport {

    private static final double MILLIS_PER_SECOND = 1_000;

    /** A longer label value fails the whole scrape in Azure Monitor. */
    private static final int MAX_LABEL_BYTES = 1_023;

    private static final String ESTIMATED = label("estimated", "true");

    private ApplicationMetricsExport() {}

    /**
     * Returns the values of one metric for a group. Each key is the text of the labels that follow {@code cluster} and
     * {@code group}.
     */
    @FunctionalInterface
    private interface Values {
        Map<String, Double> of(Applications cluster, Verdict group);
    }

    /** A metric in the export. */
    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    enum Family {
        RECORDS_CONSUMED(
                "records_consumed_total",
                "Records that a source node has read from a topic.",
                totals(Direction.CONSUMED, ApplicationMetrics.Total::records)),
        RECORDS_PRODUCED(
                "records_produced_total",
                "Records that a sink node has written to a topic.",
                totals(Direction.PRODUCED, ApplicationMetrics.Total::records)),
        BYTES_CONSUMED(
                "bytes_consumed_total",
                "Bytes that a source node has read from a topic.",
                totals(Direction.CONSUMED, ApplicationMetrics.Total::bytes)),
        BYTES_PRODUCED(
                "bytes_produced_total",
                "Bytes that a sink node has written to a topic.",
                totals(Direction.PRODUCED, ApplicationMetrics.Total::bytes)),
        LAG("lag_records", "Records in a topic that the application has not committed yet.", Family::lags),
        LAG_OVERDUE(
                "lag_overdue_records",
                "Waiting records that the application should have committed by now.",
                byTopic(offsets -> offsets.overdue().stream().asDoubleStream().findFirst())),
        LAG_SECONDS(
                "lag_seconds",
                "Time for which the oldest record of a topic has waited at least.",
                byTopic(offsets ->
                        offsets.age().stream().mapToDouble(Duration::toSeconds).findFirst())),
        LAG_UNKNOWN(
                "lag_unknown_partitions",
                "Partitions whose lag is unknown. This proxy then exports no lag for their topic.",
                byTopic(offsets -> OptionalDouble.of((double) offsets.partitions().stream()
                        .filter(each -> each.lag().isEmpty())
                        .count()))),
        LAG_NORMAL(
                "lag_normal",
                "1 while records wait for a reason that is normal for the application.",
                (cluster, group) -> group.isLagNormal() ? Map.of("", 1.0) : Map.of()),
        INPUT_RATE(
                "input_records_per_second",
                "Average rate at which the application commits the records of a topic.",
                byTopic(GroupOffsets::consumedPerSecond)),
        STREAM_TIME(
                "stream_time_seconds",
                "Highest timestamp that a task had processed at its last commit, in seconds since the epoch.",
                Family::streamTimes),
        LATENCY(
                "latency_seconds",
                "Longest time from the timestamp of a record until a node has processed it, during the last minute.",
                merged(
                        ApplicationMetrics::latencies,
                        latency -> label("node", latency.node()),
                        latency -> latency.max() / MILLIS_PER_SECOND,
                        Math::max)),
        RESTORE_REMAINING(
                "restore_remaining_records",
                "Records that are left to restore in all tasks.",
                sum(
                        ApplicationMetrics::tasks,
                        task -> "",
                        task -> task.restoreRemaining().orElse(0))),
        DROPPED(
                "dropped_records_per_minute",
                "Records that were dropped during the last minute. Absent if unknown: like latency, thread states, restores"
                        + " and the counters, it needs " + StoreGauges.OPT_IN + " with Kafka Streams 4.0 and newer.",
                sum(
                        ApplicationMetrics::tasks,
                        task -> "",
                        task -> task.droppedPerMinute().orElse(0))),
        THREADS(
                "threads",
                "Stream threads by state.",
                sum(
                        metrics -> metrics.threads().stream()
                                .flatMap(thread -> thread.state().stream())
                                .toList(),
                        state -> label("state", state),
                        state -> 1)),
        ACTIVITY(
                "activity_threads",
                "Threads and consumers by what their requests suggest that they do. Several proxies may export the same ones.",
                Family::activities),
        BROKER_RESPONSE(
                "broker_response_seconds",
                "Usual time that a broker takes to respond to an application, beyond the wait that a fetch asks for.",
                Family::responseTimes),
        PROBLEM(
                "problem_active",
                "1 for each kind of problem that an application has. Several proxies may export the same one.",
                Family::problems),
        PROBLEM_INFO(
                "problem_info",
                "1 for each problem that is not an effect of another. Its labels explain it, and change every five minutes.",
                Family::explanations),
        STATUS(
                "status",
                "1 for the status of an application. Several proxies may export it.",
                (cluster, group) -> Map.of(label("status", group.status()), 1.0)),
        ONLY_LISTED(
                "only_listed",
                "1 for a stopped group that a gateway without a store has found at the brokers, and has not seen use a proxy.",
                (cluster, group) -> group.visibility().isOnlyListed() ? Map.of("", 1.0) : Map.of()),
        PROXY_START(
                "proxy_start_time_seconds",
                "Time at which this proxy started, in seconds since 1970. The alert rules notice a restart by it.",
                (cluster, group) -> Map.of("", (double) cluster.startedAt().getEpochSecond()));

        private final String metric;
        private final String help;
        private final Values values;

        Family(String name, String help, Values values) {
            this.metric = "topoxy_application_" + name;
            this.help = help;
            this.values = values;
        }

        String metric() {
            return metric;
        }

        static Map<String, Double> lags(Applications cluster, Verdict group) {
            Values source = group.application().figures(topic -> true).isLagReported()
                    ? sum(
                            ApplicationMetrics::lags,
                            lag -> label("topic", lag.topic()) + ESTIMATED,
                            lag -> lag.records())
                    : byTopic(
                            offsets -> offsets.lag().stream().asDoubleStream().findFirst(),
                            offsets -> offsets.isLagEstimated() ? ESTIMATED : "");
            return source.of(cluster, group);
        }

        /**
         * Returns the stream time of each task. To avoid duplicates, a task is only exported by the proxy that exports
         * the task's first partition.
         */
        private static Map<String, Double> streamTimes(Applications cluster, Verdict group) {
            Set<TopicPartition> here = group.offsetsHere().partitions().stream()
                    .map(PartitionOffsets::name)
                    .collect(Collectors.toSet());
            Map<String, Double> values = new TreeMap<>();
            if (!here.isEmpty()) {
                TaskTime.all(group.application()).stream()
                        .filter(task -> here.contains(task.partitions().get(0)))
                        .forEach(task -> values.put(
                                label("task", task.task()), task.time().toEpochMilli() / MILLIS_PER_SECOND));
            }
            return values;
        }

        /** Returns nothing if the diagnosis is outdated, because a metric cannot show that its value is old. */
        private static GroupActivity currentActivity(Verdict group) {
            return group.isCurrent() ? group.application().activity() : GroupActivity.NONE;
        }

        private static Map<String, Double> activities(Applications cluster, Verdict group) {
            Map<String, Double> values = new TreeMap<>();
            currentActivity(group).threads().stream()
                    .filter(ThreadActivity::connected)
                    .flatMap(thread -> thread.now().stream())
                    .forEach(span -> values.merge(label("activity", span.activity()), 1.0, Double::sum));
            return values;
        }

        private static Map<String, Double> responseTimes(Applications cluster, Verdict group) {
            Map<String, Double> values = new TreeMap<>();
            currentActivity(group).brokers().stream()
                    .filter(time -> time.responses() > 0)
                    .forEach(time -> values.put(
                            label("broker", String.valueOf(time.broker())),
                            time.usual().toMillis() / MILLIS_PER_SECOND));
            return values;
        }

        private static Map<String, Double> problems(Applications cluster, Verdict group) {
            List<Kind> kinds = group.findings().exported();
            Map<String, Double> values = new TreeMap<>();
            for (Kind kind : kinds) {
                Kind leading = kinds.get(0);
                String role = kind == leading ? "leading" : kind.isEffectOf(leading) ? "effect" : "other";
                values.put(label("kind", kind) + label("severity", kind.severity()) + label("role", role), 1.0);
            }
            return values;
        }

        /**
         * Returns each problem's title, text and command as labels. They are made safe for chat markup here, because
         * Alertmanager passes them on to chats unchanged.
         */
        private static Map<String, Double> explanations(Applications cluster, Verdict group) {
            List<Problem> problems = group.findings().steady();
            Map<Kind, Problem> byKind = new EnumMap<>(Kind.class);
            problems.stream()
                    .filter(problem ->
                            !problem.kind().isEffectOf(problems.get(0).kind()))
                    .forEach(problem -> byKind.putIfAbsent(problem.kind(), problem));
            Map<String, Double> values = new TreeMap<>();
            byKind.forEach((kind, problem) -> values.put(
                    label("kind", kind)
                            + label("title", fitted(chars -> ChatText.escape(problem.title(), chars)))
                            + label("text", fitted(chars -> ChatText.escape(ChatText.textOf(problem, chars))))
                            + label(
                                    "command",
                                    problem.command()
                                            .flatMap(line -> ShellCommand.shortened(line, MAX_LABEL_BYTES))
                                            .flatMap(ChatText::verbatim)
                                            .orElse("")),
                    1.0));
            return values;
        }

        /**
         * Returns whether this metric is only exported for groups that this proxy tracks all the time. A sidecar tracks
         * only the groups of its own clients, and learns about other groups only while a user looks at them.
         */
        private boolean needsFollowing() {
            return this == STATUS || this == PROXY_START || this == ACTIVITY || this == BROKER_RESPONSE;
        }

        private static Values byTopic(Function<GroupOffsets, OptionalDouble> value) {
            return byTopic(value, offsets -> "");
        }

        private static Values byTopic(
                Function<GroupOffsets, OptionalDouble> value, Function<GroupOffsets, String> moreLabels) {
            return (cluster, group) -> {
                GroupOffsets offsets = group.offsetsHere();
                Map<String, Double> values = new TreeMap<>();
                offsets.partitions().stream()
                        .map(PartitionOffsets::topic)
                        .distinct()
                        .forEach(topic -> {
                            GroupOffsets inTopic =
                                    offsets.only(each -> each.topic().equals(topic));
                            value.apply(inTopic)
                                    .ifPresent(known ->
                                            values.put(label("topic", topic) + moreLabels.apply(inTopic), known));
                        });
                return values;
            };
        }

        private static Values totals(Direction direction, ToLongFunction<ApplicationMetrics.Total> value) {
            return (cluster, group) -> {
                Map<String, Double> values = new TreeMap<>();
                for (ApplicationMetrics.Total total : cluster.totals(group.name())) {
                    if (total.direction() == direction) {
                        values.merge(
                                label("topic", total.topic()) + label("node", total.node()),
                                (double) value.applyAsLong(total),
                                Double::sum);
                    }
                }
                return values;
            };
        }

        private static <T> Values sum(
                Function<ApplicationMetrics, List<T>> items, Function<T, String> labels, ToDoubleFunction<T> value) {
            return merged(items, labels, value, Double::sum);
        }

        private static <T> Values merged(
                Function<ApplicationMetrics, List<T>> items,
                Function<T, String> labels,
                ToDoubleFunction<T> value,
                BinaryOperator<Double> merge) {
            return (cluster, group) -> {
                Map<String, Double> values = new TreeMap<>();
                cluster.reportedHere(group.application())
                        .ifPresent(metrics -> items.apply(metrics)
                                .forEach(item -> values.merge(labels.apply(item), value.applyAsDouble(item), merge)));
                return values;
            };
        }
    }

    /** Writes the metrics of all clusters. */
    public static void write(Collection<Applications> clusters, Optional<PageLinks> page, PrintWriter out) {
        Map<Applications, Collection<Verdict>> verdicts = new LinkedHashMap<>();
        clusters.forEach(cluster -> verdicts.put(cluster, exported(cluster)));
        for (Family family : Family.values()) {
            String type = family.metric.endsWith("_total") ? "counter" : "gauge";
            out.append("# HELP " + family.metric + " " + family.help + "\n");
            out.append("# TYPE " + family.metric + " " + type + "\n");
            verdicts.forEach((cluster, groups) -> {
                String name = cluster.groups().cluster();
                for (Verdict group : groups) {
                    if (family.needsFollowing() && !group.visibility().isFollowed()) {
                        continue;
                    }
                    String link = page.filter(any -> family == Family.PROBLEM_INFO)
                            .map(links -> links.to(name, group.name()))
                            .filter(ApplicationMetricsExport::fits)
                            .map(url -> label("url", url))
                            .orElse("");
                    String series =
                            family.metric + "{cluster=\"" + escaped(name) + '"' + label("group", group.name()) + link;
                    family.values
                            .of(cluster, group)
                            .forEach((labels, value) -> out.append(series + labels + "} " + value + "\n"));
                }
            });
        }
    }

    /**
     * Returns the groups that may have values. All metrics of a group in one scrape come from the same diagnosis
     * result.
     */
    private static Collection<Verdict> exported(Applications cluster) {
        Map<String, Verdict> groups = new TreeMap<>();
        cluster.diagnosed().stream()
                .filter(group -> group.visibility().isFollowed()
                        || !group.offsetsHere().partitions().isEmpty())
                .forEach(group -> groups.put(group.name(), group.unpacked()));
        cluster.reporting()
                .forEach(name -> groups.computeIfAbsent(
                        name, any -> cluster.verdictOn(name).unpacked()));
        return groups.values();
    }

    /** Returns a text that fits into a label. Escaping lengthens a text, so it is shortened until the result fits. */
    static String fitted(IntFunction<String> withChars) {
        return IntStream.iterate(MAX_LABEL_BYTES, chars -> chars > 0, chars -> chars * 9 / 10)
                .mapToObj(withChars)
                .filter(ApplicationMetricsExport::fits)
                .findFirst()
                .orElse("");
    }

    private static boolean fits(String value) {
        return value.getBytes(StandardCharsets.UTF_8).length <= MAX_LABEL_BYTES;
    }

    /** Formats a label with a leading comma, to be appended to other labels. */
    private static String label(String name, String value) {
        return "," + name + "=\"" + escaped(value) + '"';
    }

    private static String label(String name, Enum<?> value) {
        return label(name, value.name().toLowerCase(Locale.ROOT));
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
