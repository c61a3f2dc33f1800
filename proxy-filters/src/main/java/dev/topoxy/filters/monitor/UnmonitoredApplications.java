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
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Stands in for the monitor while it is off. The applications are the coordinator's groups, and their state is unknown. */
public final class UnmonitoredApplications implements Applications {

    private final GroupCatalog groups;
    private final DescriptionSizes sizes;
    private final InstantSource clock;

    public UnmonitoredApplications(GroupCatalog groups, InstantSource clock) {
        this.groups = groups;
        this.sizes = new DescriptionSizes(groups);
        this.clock = clock;
    }

    @Override
    public boolean isMonitored() {
        return false;
    }

    @Override
    public Applications restrictedTo(Predicate<String> names) {
        return new UnmonitoredApplications(groups.restrictedTo(names), clock);
    }

    @Override
    public GroupCatalog groups() {
        return groups;
    }

    @Override
    public DescriptionSizes sizes() {
        return sizes;
    }

    @Override
    public LiveMetrics metrics() {
        return LiveMetrics.NONE;
    }

    @Override
    public Optional<Duration> inputRetention(Application application) {
        return Optional.empty();
    }

    @Override
    public List<RejectedClient> rejectedClients() {
        return List.of();
    }

    @Override
    public void demandAll() {}

    @Override
    public void demand(String name) {}

    @Override
    public Optional<String> whyIncomplete() {
        return Optional.empty();
    }

    @Override
    public Optional<String> whyIncomplete(String name) {
        return Optional.empty();
    }

    @Override
    public List<String> discoveryGaps() {
        return List.of();
    }

    @Override
    public List<Entry> list() {
        return groups.ids().stream()
                .map(name -> new Entry(name, Status.UNKNOWN))
                .toList();
    }

    @Override
    public Optional<Application> find(String name) {
        return groups.group(name)
                .map(group -> Application.builder(name, clock.instant().truncatedTo(ChronoUnit.SECONDS))
                        .deployment(groups.deployment(name))
                        .topology(groups.topologyState(name))
                        .build());
    }

    @Override
    public Optional<GroupKind> kind(Application application) {
        return Optional.of(GroupKind.STREAMS);
    }

    @Override
    public Status status(String name) {
        return Status.UNKNOWN;
    }

    @Override
    public String whyUnknown(Application application) {
        return MONITORING_OFF;
    }

    @Override
    public boolean isStopped(Application application) {
        return false;
    }

    @Override
    public List<Problem> problems(String name) {
        return List.of();
    }

    @Override
    public List<SharedProblem> sharedProblems() {
        return List.of();
    }

    @Override
    public GroupActivity activity(String name) {
        return GroupActivity.NONE;
    }

    @Override
    public List<Problem> ignoredProblems(String name) {
        return List.of();
    }

    @Override
    public boolean isLagNormal(String name) {
        return false;
    }

    @Override
    public RiskReport risks(Application application) {
        return RiskReport.NONE;
    }

    @Override
    public List<Risk> ignoredRisks(Application application) {
        return List.of();
    }

    @Override
    public List<Problem> steadyProblems(String name) {
        return List.of();
    }

    @Override
    public Optional<DiagnosisHealth> diagnosisHealth() {
        return Optional.empty();
    }

    @Override
    public Instant startedAt() {
        return clock.instant();
    }

    @Override
    public List<String> followedGroups() {
        return List.of();
    }

    @Override
    public boolean wasReportedBefore(String name, Problem problem) {
        return false;
    }

    @Override
    public List<Kind> exportedProblems(String name) {
        return List.of();
    }

    @Override
    public boolean isOnlyListed(String name) {
        return false;
    }

    @Override
    public Map<Kind, Integer> problemCounts() {
        return Map.of();
    }

    @Override
    public List<String> groupsWithOffsets() {
        return List.of();
    }

    @Override
    public List<String> groupsWithProblems() {
        return List.of();
    }

    @Override
    public GroupOffsets offsetsHere(String name) {
        return GroupOffsets.NONE;
    }

    @Override
    public Optional<ApplicationTimeline> timeline(String name) {
        return Optional.empty();
    }

    @Override
    public Optional<String> whyNoMetrics(Application application) {
        return Optional.of(MONITORING_OFF);
    }
}
