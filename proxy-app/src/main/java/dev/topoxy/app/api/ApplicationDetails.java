package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Task;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The API response with everything that Topoxy knows about one Streams application: its status, topics, tasks, members,
 * rebalances and waiting deployment.
 *
 * @param notChecked the kinds of risks that Topoxy could not check, so that {@code summary} may lack them
 * @param learned sentences about what Topoxy has learned to be normal for the application
 * @param storeNames all known state stores
 * @param whyNoResults why windowed operations may emit no results, although nothing is wrong
 * @param rebalancesSince earlier rebalances may be missing; null in the response of an earlier release
 * @param shortages reasons why the numbers may be incomplete, such as a memory limit that was reached
 */
public record ApplicationDetails(
        Instant time,
        @JsonUnwrapped ApplicationSummary summary,
        List<NotCheckedEntry> notChecked,
        @JsonInclude(Include.NON_EMPTY) List<String> learned,
        List<TopicState> topics,
        @Nullable String descriptionRejected,
        @Nullable String descriptionMismatch,
        List<NodeLoad> nodes,
        List<String> storeNames,
        List<TaskState> taskStates,
        @JsonInclude(Include.NON_EMPTY) List<TaskStreamTime> streamTimes,
        @Nullable String whyNoResults,
        List<MemberDetails> members,
        @JsonInclude(Include.NON_EMPTY) List<ThreadEntry> threads,
        @JsonInclude(Include.NON_EMPTY) List<BrokerEntry> brokers,
        @JsonInclude(Include.NON_EMPTY) List<RestoreEntry> restores,
        List<RebalanceEntry> rebalances,
        @Nullable Instant rebalancesSince,
        @Nullable Instant nextProbe,
        @Nullable NewVersion deployment,
        @JsonInclude(Include.NON_EMPTY) List<String> shortages) {

    static ApplicationDetails of(Applications cluster, Verdict verdict, Instant time, List<String> shortages) {
        Application application = verdict.application();
        String name = application.name();
        Optional<Deployment> deployment = cluster.groups().deployment(name);
        ApplicationTopics names = new TopicDirectory(cluster).of(name);
        List<TaskTime> times = TaskTime.all(application);
        return new ApplicationDetails(
                time,
                ApplicationSummary.of(cluster, verdict),
                verdict.risks().notChecked().stream().map(NotCheckedEntry::of).toList(),
                application.offsets().learned(),
                TopicState.all(cluster, application, names),
                cluster.groups().rejection(name).orElse(null),
                cluster.groups().topologyState(name).mismatch().orElse(null),
                NodeLoad.all(application),
                names.stores(),
                TaskState.all(application),
                times.stream().map(TaskStreamTime::of).toList(),
                verdict.risks().hasWindows()
                        ? TaskTime.whyNoResults(application, times).orElse(null)
                        : null,
                MemberDetails.all(application, deployment),
                application.activity().threads().stream().map(ThreadEntry::of).toList(),
                application.activity().brokers().stream().map(BrokerEntry::of).toList(),
                application.restores().all().stream().map(RestoreEntry::of).toList(),
                application.membership().rebalances().stream()
                        .map(each -> RebalanceEntry.of(application, each))
                        .toList(),
                application.membership().rebalancesSince(cluster.startedAt()),
                application.membership().nextProbe().orElse(null),
                deployment.map(each -> NewVersion.of(cluster, each)).orElse(null),
                shortages);
    }

    /**
     * The stream time of a task at its last commit.
     *
     * @param task the task id, or the name of the task's partition if it is unknown which subtopology reads the topic
     * @param since when this stream time was first committed
     */
    public record TaskStreamTime(String task, Instant streamTime, Instant since, String state) {

        static TaskStreamTime of(TaskTime task) {
            return new TaskStreamTime(
                    task.task(),
                    task.time(),
                    task.since().truncatedTo(ChronoUnit.SECONDS),
                    JsonRecords.word(task.state()));
        }
    }

    record NodeLoad(
            String node,
            @Nullable Double recordsPerSecond,
            @Nullable Long latencyMs,
            @Nullable Long maxLatencyMs) {

        static List<NodeLoad> all(Application application) {
            Map<String, List<Latency>> latencies = application.metrics().latencies().stream()
                    .collect(Collectors.groupingBy(Latency::node, TreeMap::new, Collectors.toList()));
            application.metrics().flows().forEach(flow -> latencies.putIfAbsent(flow.node(), List.of()));
            latencies.remove("");
            return latencies.entrySet().stream()
                    .map(node -> new NodeLoad(
                            node.getKey(),
                            Numbers.rounded(application.rate(flow -> flow.node().equals(node.getKey()))),
                            Numbers.whole(node.getValue().stream()
                                    .mapToDouble(Latency::average)
                                    .max()),
                            Numbers.whole(node.getValue().stream()
                                    .mapToDouble(Latency::max)
                                    .max())))
                    .toList();
        }
    }

    record TaskState(
            String task,
            String state,
            @Nullable String member,
            @Nullable Long remaining,
            @Nullable Double progress,
            @Nullable Long dropped) {

        static List<TaskState> all(Application application) {
            Map<String, List<Restore.Part>> restoring = application.restores().byTask();
            Map<String, String> states = new HashMap<>();
            restoring.keySet().forEach(task -> states.put(task, "restoring"));
            application.restores().stuckTasks().forEach(task -> states.put(task, "stuck"));
            application.waitingTasks().forEach(task -> states.put(task, "stopped"));
            Map<String, Long> dropped = new HashMap<>();
            for (Task task : application.metrics().tasks()) {
                task.dropped().ifPresent(records -> dropped.putIfAbsent(task.task(), records));
            }
            List<TaskState> tasks = new ArrayList<>();
            application.activeTasks().forEach((id, member) -> {
                List<Restore.Part> restored = restoring.get(id);
                tasks.add(new TaskState(
                        id,
                        states.getOrDefault(id, "running"),
                        member.isEmpty() ? null : member,
                        restored == null ? null : Restore.remaining(restored),
                        restored == null ? null : Restore.percent(restored) / 100.0,
                        dropped.get(id)));
            });
            return tasks;
        }
    }

    record Pause(List<String> tasks, Instant from, @Nullable Instant to, String reason) {}

    /** A rebalance, with a sentence that says what happened. */
    public record RebalanceEntry(
            int number,
            Instant time,
            String cause,
            @Nullable String trigger,
            List<String> members,
            List<String> instances,
            String text,
            int tasksMoved,
            List<Pause> interruptions,
            boolean followsUnseenRemoval) {

        static RebalanceEntry of(Application application, Rebalance rebalance) {
            List<Pause> pauses = rebalance.interruptions().stream()
                    .map(each -> new Pause(
                            each.tasks(), each.from(), each.to().orElse(null), JsonRecords.word(each.reason())))
                    .toList();
            return new RebalanceEntry(
                    rebalance.number(),
                    rebalance.time(),
                    JsonRecords.word(rebalance.cause()),
                    rebalance.trigger() == RebalanceTrigger.UNKNOWN ? null : JsonRecords.word(rebalance.trigger()),
                    rebalance.members(),
                    rebalance.instances(),
                    application.describe(rebalance),
                    rebalance.tasksMoved(),
                    pauses,
                    rebalance.followsUnseenRemoval());
        }
    }

    public record NewVersion(
            @JsonUnwrapped ApplicationList.NewVersion summary,
            List<String> oldMembers,
            List<String> oldInstances,
            List<String> newMembers,
            @Nullable Boolean allowed,
            boolean described,
            @Nullable String digest,
            @Nullable String reason,
            Diff.@Nullable Loss rejection,
            List<Diff.Effect> consequences) {

        static NewVersion of(Applications cluster, Deployment deployment) {
            return new NewVersion(
                    ApplicationList.NewVersion.of(cluster, deployment),
                    deployment.oldMembers(),
                    deployment.oldInstances(),
                    deployment.newMembers().stream()
                            .map(Deployment.NewMember::memberId)
                            .toList(),
                    deployment.allowed().orElse(null),
                    deployment.description().isPresent(),
                    deployment.description().map(DescriptionVersion::digest).orElse(null),
                    deployment.reason().orElse(null),
                    deployment.rejection().map(Diff.Loss::of).orElse(null),
                    deployment.consequences().stream().map(Diff.Effect::of).toList());
        }
    }
}
