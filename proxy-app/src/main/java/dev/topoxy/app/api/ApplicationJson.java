package dev.topoxy.app.api;

import dev.topoxy.app.json.Json;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.Applications;
import dev.topoxy.filters.application.Problem;
import dev.topoxy.filters.application.Series;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.telemetry.ApplicationMetrics;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Latency;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Store;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Task;
import dev.topoxy.filters.telemetry.MetricsHistory;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the state of one application to the JSON format of the API. Unknown values are left out. */
final class ApplicationJson {

    private final Applications applications;
    private final Application application;
    private final SortedMap<String, String> activeTasks;
    private final Map<String, Task> restoring;

    private final Optional<GroupSummary> stored;

    ApplicationJson(Applications applications, Application application) {
        this.applications = applications;
        this.application = application;
        this.activeTasks = application.activeTasks();
        this.restoring = application.restoringTasks();
        this.stored = applications.groups().summary(application.name());
    }

    /**
     * Returns a rate or duration with one decimal, which is enough and does not change all the time. Very low rates
     * keep more decimals, because they are not 0.
     */
    private static Optional<Double> rounded(OptionalDouble value) {
        double exact = value.orElse(Double.NaN);
        double factor = exact < 0.05 ? 1_000 : 10;
        return Double.isFinite(exact) ? Optional.of(Math.round(exact * factor) / factor) : Optional.empty();
    }

    private static Optional<Long> whole(OptionalDouble value) {
        return value.isPresent() ? Optional.of(Math.round(value.getAsDouble())) : Optional.empty();
    }

    /** Returns the properties of the application that lists show. */
    Json.Members summary() {
        Set<String> stopped = application.waitingTasks();
        long running = activeTasks.keySet().stream()
                .filter(task -> !stopped.contains(task) && !restoring.containsKey(task))
                .count();
        return Json.object()
                .with("application", application.name())
                .with("status", GroupJson.word(applications.status(application)))
                .with(
                        "problems",
                        applications.problems(application.name()).stream()
                                .map(ApplicationJson::problem)
                                .toList())
                .with("recordsInPerSecond", rounded(application.recordsPerSecond(Direction.CONSUMED)))
                .with("recordsOutPerSecond", rounded(application.recordsPerSecond(Direction.PRODUCED)))
                .with(
                        "lag",
                        application.lag().isPresent()
                                ? Optional.of(application.lag().getAsLong())
                                : Optional.empty())
                .with("oldestRecordMs", whole(application.oldestRecord()))
                .with("lagPerMinute", whole(application.lagPerMinute()))
                .with(
                        "tasks",
                        activeTasks.isEmpty()
                                ? Optional.empty()
                                : Optional.of(
                                        Json.object().with("running", running).with("total", activeTasks.size())))
                .with(
                        "instances",
                        Json.object()
                                .with("seen", application.instances())
                                .with(
                                        "total",
                                        application.membership().processes().stream()
                                                .boxed()
                                                .findFirst()))
                .with("partial", application.isPartial())
                .with("noMetrics", applications.whyNoMetrics(application))
                .with(
                        "version",
                        stored.map(summary ->
                                Json.object().with("number", summary.versions()).with("storedAt", summary.storedAt())))
                .with("deployment", application.deployment().map(this::deployment))
                .with(
                        "lagHistory",
                        application.history().map(history -> new Series(history.lag(), history.interval()).lastHour()));
    }

    private Json.Members deployment(Deployment deployment) {
        return Json.object()
                .with("state", GroupJson.word(deployment.state()))
                .with("version", stored.map(summary -> summary.versions() + 1))
                .with("since", deployment.since())
                .with("deadline", deployment.deadline());
    }

    private Json.Members deploymentDetails(Deployment deployment) {
        return deployment(deployment)
                .with("oldMembers", deployment.oldMembers())
                .with(
                        "newMembers",
                        deployment.newMembers().stream()
                                .map(Deployment.NewMember::memberId)
                                .toList())
                .with("allowed", deployment.allowed())
                .with("described", deployment.description().isPresent())
                .with("digest", deployment.description().map(DescriptionVersion::digest))
                .with("reason", deployment.reason())
                .with("rejection", application.rejection().map(GroupJson::rejection))
                .with(
                        "consequences",
                        deployment.consequences().stream()
                                .map(GroupJson::consequence)
                                .toList());
    }

    private static Json.Members problem(Problem problem) {
        return Json.object()
                .with("kind", GroupJson.word(problem.kind()))
                .with("severity", GroupJson.word(problem.kind().severity()))
                .with("title", problem.title())
                .with("text", problem.text())
                .with("since", problem.since())
                .with("topic", problem.topic())
                .with(
                        "partition",
                        problem.partition().isPresent()
                                ? Optional.of(problem.partition().getAsInt())
                                : Optional.empty())
                .with("task", problem.task())
                .with("member", problem.member())
                .with("affects", problem.affects().isEmpty() ? Optional.empty() : Optional.of(problem.affects()));
    }

    /** Returns the topics that the application uses, and what for. */
    private SortedMap<String, String> topics(Optional<TopologySummary> description) {
        SortedMap<String, String> topics = new TreeMap<>();
        for (Flow flow : application.metrics().flows()) {
            boolean input = flow.direction() == Direction.CONSUMED || "input".equals(topics.get(flow.topic()));
            topics.put(flow.topic(), application.isInternal(flow.topic()) ? "internal" : input ? "input" : "output");
        }
        application.metrics().lags().forEach(lag -> topics.putIfAbsent(lag.topic(), "input"));
        description.ifPresent(known -> {
            known.writes().forEach(topic -> topics.putIfAbsent(topic, "output"));
            known.reads().forEach(topic -> topics.put(topic, "input"));
            known.internal().forEach(topic -> topics.put(topic, "internal"));
        });
        return topics;
    }

    /**
     * Returns everything that is known about the application.
     *
     * @param description summary of the stored description, if it can be read
     */
    Json.Members details(Optional<TopologySummary> description) {
        return summary()
                .with(
                        "topics",
                        topics(description).entrySet().stream().map(topic -> topic(topic.getKey(), topic.getValue())))
                .with("descriptionRejected", applications.groups().rejection(application.name()))
                .with("nodes", nodes())
                .with("stores", stores())
                .with("taskStates", taskStates())
                .with("members", members())
                .with(
                        "rebalances",
                        application.membership().rebalances().stream().map(this::rebalance))
                .with("deployment", application.deployment().map(this::deploymentDetails));
    }

    private Json.Members topic(String topic, String kind) {
        List<Lag> lags = application.metrics().lags().stream()
                .filter(lag -> lag.topic().equals(topic))
                .sorted(Comparator.comparingInt(Lag::partition))
                .toList();
        return Json.object()
                .with("topic", topic)
                .with("kind", kind)
                .with("inPerSecond", rounded(rate(topic, Direction.CONSUMED)))
                .with("outPerSecond", rounded(rate(topic, Direction.PRODUCED)))
                .with(
                        "lag",
                        lags.isEmpty()
                                ? Optional.empty()
                                : Optional.of(
                                        lags.stream().mapToLong(Lag::records).sum()))
                .with(
                        "lagPerMinute",
                        application
                                .history()
                                .flatMap(history -> Optional.ofNullable(
                                                history.lagByTopic().get(topic))
                                        .map(values -> new Series(values, history.interval())))
                                .flatMap(series -> whole(series.changePerMinute())))
                .with(
                        "partitions",
                        lags.stream()
                                .map(lag -> Json.object()
                                        .with("partition", lag.partition())
                                        .with("lag", lag.records())
                                        .with("task", application.taskOf(topic, lag.partition()))
                                        .with("member", lag.memberId())));
    }

    private OptionalDouble rate(String topic, Direction direction) {
        return application.rate(
                flow -> flow.direction() == direction && flow.topic().equals(topic));
    }

    private Stream<Json.Members> nodes() {
        Set<String> names = new TreeSet<>();
        application.metrics().flows().forEach(flow -> names.add(flow.node()));
        application.metrics().latencies().forEach(latency -> names.add(latency.node()));
        names.remove("");
        return names.stream().map(node -> {
            List<Latency> latencies = application.metrics().latencies().stream()
                    .filter(latency -> latency.node().equals(node))
                    .toList();
            return Json.object()
                    .with("node", node)
                    .with(
                            "recordsPerSecond",
                            rounded(application.rate(flow -> flow.node().equals(node))))
                    .with(
                            "latencyMs",
                            whole(latencies.stream()
                                    .mapToDouble(Latency::average)
                                    .max()))
                    .with(
                            "maxLatencyMs",
                            whole(latencies.stream().mapToDouble(Latency::max).max()));
        });
    }

    private Stream<Json.Members> stores() {
        Map<String, Long> keys = application.metrics().stores().stream()
                .collect(Collectors.groupingBy(Store::store, TreeMap::new, Collectors.summingLong(Store::keys)));
        return keys.entrySet().stream()
                .map(store -> Json.object().with("store", store.getKey()).with("keys", store.getValue()));
    }

    private Stream<Json.Members> taskStates() {
        Set<String> stopped = application.waitingTasks();
        Set<String> stuck = applications.problems(application.name()).stream()
                .filter(problem -> problem.kind() == Problem.Kind.RESTORE_STUCK)
                .flatMap(problem -> problem.task().stream())
                .collect(Collectors.toSet());
        Map<String, Task> reported = application.metrics().tasks().stream()
                .collect(Collectors.toMap(Task::task, task -> task, (one, other) -> one));
        return activeTasks.entrySet().stream().map(task -> {
            String id = task.getKey();
            Optional<Task> restored = Optional.ofNullable(restoring.get(id));
            String state = stopped.contains(id)
                    ? "stopped"
                    : restored.isEmpty() ? "running" : stuck.contains(id) ? "stuck" : "restoring";
            return Json.object()
                    .with("task", id)
                    .with("state", state)
                    .with("member", Optional.of(task.getValue()).filter(member -> !member.isEmpty()))
                    .with(
                            "remaining",
                            restored.map(each -> each.restoreRemaining().orElse(0)))
                    .with("progress", restored.flatMap(ApplicationJson::progress))
                    .with(
                            "dropped",
                            Optional.ofNullable(reported.get(id))
                                    .filter(each -> each.dropped().isPresent())
                                    .map(each -> each.dropped().orElse(0)));
        });
    }

    /** Returns the restored part of a task. Rounds down, so that it is 1 only when nothing is left. */
    private static Optional<Double> progress(Task task) {
        double highest = task.restoreHighest().orElse(0);
        return highest <= 0
                ? Optional.empty()
                : Optional.of(
                        Math.floor(100 * (highest - task.restoreRemaining().orElse(0)) / highest) / 100);
    }

    private Stream<Json.Members> members() {
        Map<String, ApplicationMetrics.StreamThread> threads = new HashMap<>();
        application.metrics().threads().forEach(thread -> threads.put(thread.memberId(), thread));
        Map<String, Double> rates = new HashMap<>();
        application.metrics().flows().stream()
                .filter(flow ->
                        flow.direction() == Direction.CONSUMED && flow.records().isPresent())
                .forEach(flow -> rates.merge(
                        activeTasks.getOrDefault(flow.task(), ""),
                        flow.records().orElse(0),
                        Double::sum));
        Map<String, Member> members = new HashMap<>();
        application.membership().members().forEach(member -> members.put(member.id(), member));
        Set<String> ids = new TreeSet<>(members.keySet());
        ids.addAll(threads.keySet());
        List<Deployment.NewMember> waiting =
                application.deployment().map(Deployment::newMembers).orElse(List.of());
        waiting.forEach(member -> ids.remove(member.memberId()));
        return Stream.concat(
                        ids.stream()
                                .map(id -> member(
                                                id,
                                                Optional.ofNullable(members.get(id)),
                                                Optional.ofNullable(threads.get(id)))
                                        .with(
                                                "recordsPerSecond",
                                                Optional.ofNullable(rates.get(id))
                                                        .flatMap(rate -> rounded(OptionalDouble.of(rate))))),
                        waiting.stream().map(ApplicationJson::waiting))
                .sorted(Comparator.comparing(ApplicationJson::order));
    }

    private static Json.Members waiting(Deployment.NewMember member) {
        return Json.object()
                .with("member", member.memberId())
                .with("instance", Member.instance(member.clientId()))
                .with("process", member.processId())
                .with("clientId", member.clientId())
                .with(
                        "thread",
                        Member.thread(member.clientId()).stream().boxed().findFirst())
                .with("active", List.of())
                .with("waitingSince", member.since());
    }

    /** Sorts members by instance and thread. */
    private static String order(Json.Members member) {
        return member.get("instance") + " " + String.format(Locale.ROOT, "%10s", member.get("thread"));
    }

    private Json.Members member(String id, Optional<Member> member, Optional<ApplicationMetrics.StreamThread> thread) {
        String clientId = member.map(Member::clientId)
                .or(() -> thread.map(ApplicationMetrics.StreamThread::clientId))
                .orElse("");
        Optional<Tasks> tasks = member.flatMap(Member::tasks);
        return Json.object()
                .with("member", id)
                .with("instance", Member.instance(clientId))
                .with("process", member.flatMap(Member::processId))
                .with("clientId", clientId)
                .with("address", member.map(Member::address))
                .with("instanceId", member.flatMap(Member::instanceId))
                .with("thread", Member.thread(clientId).stream().boxed().findFirst())
                .with(
                        "state",
                        thread.flatMap(ApplicationMetrics.StreamThread::state).map(GroupJson::word))
                .with(
                        "busy",
                        thread.filter(each -> each.busy().isPresent())
                                .map(each -> Math.round(100 * each.busy().orElse(0)) / 100.0))
                .with(
                        "lastSeen",
                        Stream.of(member.map(Member::lastSeen), thread.map(ApplicationMetrics.StreamThread::reportedAt))
                                .flatMap(Optional::stream)
                                .max(Comparator.naturalOrder()))
                .with(
                        "active",
                        tasks.map(Tasks::active)
                                .orElseGet(() -> activeTasks.entrySet().stream()
                                        .filter(task -> task.getValue().equals(id))
                                        .map(Map.Entry::getKey)
                                        .toList()))
                .with("standby", tasks.map(Tasks::standby))
                .with("warmup", tasks.map(Tasks::warmup));
    }

    private Json.Members rebalance(Rebalance rebalance) {
        return Json.object()
                .with("number", rebalance.number())
                .with("time", rebalance.time())
                .with("cause", GroupJson.word(rebalance.cause()))
                .with("members", rebalance.members())
                .with("instances", rebalance.instances())
                .with("text", application.describe(rebalance))
                .with("tasksMoved", rebalance.tasksMoved())
                .with(
                        "interruptions",
                        rebalance.interruptions().stream()
                                .map(interruption -> Json.object()
                                        .with("tasks", interruption.tasks())
                                        .with("from", interruption.from())
                                        .with("to", interruption.to())
                                        .with("reason", GroupJson.word(interruption.reason()))));
    }

    /** Returns the history of the application during the last minutes. */
    static Json.Members history(MetricsHistory history, int minutes) {
        int values = (int) Duration.ofMinutes(minutes).dividedBy(history.interval());
        Json.Members lagByTopic = Json.object();
        history.lagByTopic().forEach((topic, lag) -> lagByTopic.with(topic, last(lag, values)));
        return Json.object()
                .with("end", history.end())
                .with("intervalMs", history.interval().toMillis())
                .with("in", last(history.consumed(), values))
                .with("out", last(history.produced(), values))
                .with("lag", last(history.lag(), values))
                .with("latencyMs", last(history.latency(), values))
                .with("lagByTopic", lagByTopic);
    }

    private static List<@Nullable Double> last(float[] values, int count) {
        return IntStream.range(Math.max(0, values.length - count), values.length)
                .mapToObj(i -> rounded(OptionalDouble.of(values[i])).orElse(null))
                .collect(Collectors.toList());
    }
}
