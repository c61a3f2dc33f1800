package dev.topoxy.filters.monitor;

import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.judge.risk.Risk;
import dev.topoxy.filters.monitor.judge.risk.RiskReport;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.GroupOffsets;
import dev.topoxy.filters.monitor.observe.activity.GroupActivity;
import dev.topoxy.filters.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.filters.monitor.observe.traffic.RejectedClient;
import dev.topoxy.filters.monitor.report.timeline.ApplicationTimeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What one reader may see of the applications of a cluster. A hidden application seems not to exist, and a view can only
 * be narrowed. Thread-safe; methods do not block unless they say so.
 */
public interface Applications {

    /** Why nothing is known about the state of applications that are not {@linkplain #isMonitored monitored}. */
    String MONITORING_OFF = "Monitoring is off. For lag and problems, set monitor.applications to true.";

    /** How an application is doing, most urgent first. */
    enum Status {
        CRITICAL,
        WARNING,
        RESTORING,
        /** Nothing shows a problem, nor that records are processed or none wait. Or the diagnosis does not work. */
        UNKNOWN,
        HEALTHY
    }

    /** An application in a list. */
    record Entry(String name, Status status) {}

    /** Returns false if only topologies and deployments are known. */
    boolean isMonitored();

    /** Returns a view of those of these applications whose name matches. */
    Applications restrictedTo(Predicate<String> names);

    /** Returns the stored descriptions of these applications. */
    GroupCatalog groups();

    DescriptionSizes sizes();

    /** Returns the metrics that their clients report. */
    LiveMetrics metrics();

    /** Returns the shortest known time for which an input of an application keeps its records. */
    Optional<Duration> inputRetention(Application application);

    /** Returns the latest clients that brokers have kept out, unless this view is restricted to some applications. */
    List<RejectedClient> rejectedClients();

    /** Asks for the applications of other proxies, which a sidecar only reads while someone looks. */
    void demandAll();

    /** Like {@link #demandAll}, for one application. */
    void demand(String name);

    /** Returns why applications of other proxies may be missing. */
    Optional<String> whyIncomplete();

    /** Returns why the instances of an application at other proxies may be missing. */
    Optional<String> whyIncomplete(String name);

    /** Returns why discovered applications may be missing, each with its fix. Empty while discovery is off. */
    List<String> discoveryGaps();

    /** Returns all applications, most urgent first. */
    List<Entry> list();

    /** Returns an application, if it is known. */
    Optional<Application> find(String name);

    /** Returns what an application is. Empty if it has neither members nor offsets nor any trace of Kafka Streams. */
    Optional<GroupKind> kind(Application application);

    default Status status(Application application) {
        return status(application.name());
    }

    Status status(String name);

    /** Returns why the status of an application is unknown, as sentences for the user. */
    String whyUnknown(Application application);

    /** Returns whether an application has stopped. This proxy cannot tell while it may have missed members. */
    boolean isStopped(Application application);

    /** Returns the problems of an application, the leading one first. They name no hidden application. */
    List<Problem> problems(String name);

    /** Returns the problems of the brokers or of Topoxy that lead in several of these applications. */
    List<SharedProblem> sharedProblems();

    /** Returns what the threads of an application have done up to its last diagnosis. */
    GroupActivity activity(String name);

    /** Returns the problems that the operator has declared normal. They do not count for the status or for metrics. */
    List<Problem> ignoredProblems(String name);

    /** Returns whether the records that this proxy answers for wait for a reason that is normal for the application. */
    boolean isLagNormal(String name);

    /** Returns the risks of an application. They do not change its status. */
    RiskReport risks(Application application);

    /** Returns the risks that the operator has declared normal. */
    List<Risk> ignoredRisks(Application application);

    /** Like {@link #problems}, with texts that only change every few minutes. */
    List<Problem> steadyProblems(String name);

    /** Returns how the diagnosis itself is doing, or empty while monitoring is off. */
    Optional<DiagnosisHealth> diagnosisHealth();

    /** Returns when this process began to diagnose the cluster. */
    Instant startedAt();

    /** Returns the groups that are diagnosed, without those that a sidecar only knows while someone looks. */
    List<String> followedGroups();

    /** Returns whether one of the {@link #problems} was already reported before this proxy started, as far as its store tells. */
    boolean wasReportedBefore(String name, Problem problem);

    /** Returns the kinds of {@link #problems}, and those that metrics show for longer so that alerts can fire. */
    List<Kind> exportedProblems(String name);

    /** Returns whether only the brokers' list names an application. It may never have used a proxy, so it must page nobody. */
    boolean isOnlyListed(String name);

    /** Returns the number of reported problems of each kind that occurs, without applications that are {@linkplain #isOnlyListed only listed}. */
    Map<Kind, Integer> problemCounts();

    /** Returns the groups in which this proxy may answer for partitions. */
    List<String> groupsWithOffsets();

    /** Returns the groups that may have problems, without those that a sidecar only knows while someone looks. */
    List<String> groupsWithProblems();

    /** Returns the partitions of a group that this proxy answers for. No other proxy counts them. */
    GroupOffsets offsetsHere(String name);

    /** Returns the timeline of an application, which may outlive all else that is known about it. May block. */
    Optional<ApplicationTimeline> timeline(String name);

    /** Returns why the clients of an application report no metrics, or empty if they do. */
    Optional<String> whyNoMetrics(Application application);
}
