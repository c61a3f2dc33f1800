package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry point for finding risks, such as topic settings that can lose data. This class queries the brokers in the
 * background for the data that the risk rules need. It reports the risks of each application from the cached answers.
 */
public final class RiskChecks implements AutoCloseable {

    private static final String UNANSWERED = "The brokers have not answered Topoxy's queries.";

    private final BrokerAnswers facts;
    private final SizeLimits sizeLimits;
    private final Function<String, ClientSettings> clients;
    private final TaskQueue asker;
    private final QueryBudget budget;
    private final Optional<SidecarAnswerExchange> sidecars;
    private final Map<String, Packed<RiskQuestions>> questions = new LinkedHashMap<>();
    private final Set<String> notedBorrowed = new HashSet<>();
    private volatile Set<String> borrowed = Set.of();

    /**
     * Creates the checks, with an empty cache of answers.
     *
     * @param groups the memory budget for groups, of which the cached answers use a part
     */
    public RiskChecks(
            String cluster,
            Mode mode,
            Fleet fleet,
            BrokerQueries queries,
            Function<String, ClientSettings> clients,
            HeapShare groups,
            TaskRunner runner) {
        this.clients = clients;
        HeapShare share = groups.part(MonitorHeapParts.RISKS);
        facts = new BrokerAnswers(queries, mode != Mode.SIDECAR, share, runner.clock());
        sizeLimits = new SizeLimits(facts, share, runner.clock());
        budget = queries.budget();
        sidecars = mode == Mode.SIDECAR
                ? Optional.of(new SidecarAnswerExchange(fleet, facts, share, runner.clock()))
                : Optional.empty();
        asker = runner.newQueue("risks-" + cluster);
    }

    /** Saves across a restart what the brokers can no longer tell afterwards. */
    public void keepIn(Checkpoints checkpoints) {
        sizeLimits.keepIn(checkpoints);
    }

    /**
     * Queries the brokers once, and returns the report of each application by name. No check in a report is left
     * pending. Blocks.
     */
    public static Map<String, RiskReport> checkOnce(
            BrokerQueries queries, List<Application> applications, ModelClock clock) {
        BrokerAnswers facts = new BrokerAnswers(queries, true, HeapShare.unlimited(), clock);
        Supplier<Stream<RiskInspection>> inspections = () -> applications.stream()
                .map(each -> new RiskInspection(
                        each,
                        TopicDirectory.withoutStore(
                                each, facts.requestedTopics(each.name()).value()),
                        ClientSettings.NONE,
                        facts));
        Supplier<List<RiskQuestions>> questions =
                () -> inspections.get().map(RiskQuestions::of).toList();
        facts.updateRequestedTopics(questions.get());
        facts.update(questions.get());
        // The list of topics raises further questions.
        facts.updateOwners(questions.get());
        Set<String> borrowed =
                inspections.get().flatMap(UnusedTopicRules::borrowedTopics).collect(Collectors.toSet());
        return inspections
                .get()
                .collect(Collectors.toMap(
                        each -> each.application().name(), each -> settled(RiskRules.apply(each, borrowed))));
    }

    private static RiskReport settled(RiskReport report) {
        List<UncheckedRisks> notChecked = report.notChecked().stream()
                .map(each -> each.cause() == Cause.PENDING
                        ? new UncheckedRisks(Cause.UNANSWERED, each.kinds(), each.topics(), UNANSWERED, each.right())
                        : each)
                .toList();
        return new RiskReport(report.risks(), notChecked, report.hasWindows());
    }

    /** Returns the internal topics of a streams group, if the cached answer is not older than the given time. Thread-safe. */
    public Optional<RequestedTopics> requestedTopics(String application, Instant since) {
        return facts.requestedTopics(application, since);
    }

    /**
     * Notes the queries that an application needs, for the next call of {@link #askBrokers}. The same single thread
     * must call both methods.
     *
     * @param found the other problems of the application
     * @return the risks whose deadline is near, as problems
     */
    public List<Problem> inspect(Application application, ApplicationTopics topics, List<Problem> found) {
        RiskInspection inspection = new RiskInspection(application, topics, ClientSettings.NONE, facts);
        UnusedTopicRules.borrowedTopics(inspection).forEach(notedBorrowed::add);
        RiskQuestions its = RiskQuestions.of(inspection);
        if (!its.subjects().isEmpty()) {
            sidecars.ifPresent(others -> others.exchange(its));
            questions.put(application.name(), Packed.of(its));
        }
        return LossesAhead.of(inspection, found);
    }

    /**
     * Queries the brokers in the background for the answers that are missing or out of date, unless the queries of the
     * previous call are still running.
     */
    public void askBrokers() {
        List<Packed<RiskQuestions>> all = List.copyOf(questions.values());
        questions.clear();
        borrowed = Set.copyOf(notedBorrowed);
        notedBorrowed.clear();
        boolean mayAsk = budget.allows(QueryBudget.Priority.PROXIED)
                && sidecars.filter(SidecarAnswerExchange::awaitsOthers).isEmpty();
        if (mayAsk && asker.isIdle() && !all.isEmpty()) {
            asker.execute(() -> facts.update(all.stream().map(Packed::get).toList()));
        }
    }

    /** Returns the risks of an application, as far as the cached answers show them. Thread-safe; does not block. */
    public RiskReport report(Application application, ApplicationTopics topics) {
        return RiskRules.apply(
                new RiskInspection(application, topics, clients.apply(application.name()), facts), borrowed);
    }

    /**
     * Returns whether a changelog that has lost records at its start or at its end has lost records that its state
     * store needs.
     */
    public boolean provesLoss(Application application, ApplicationTopics topics, OffsetBreak gap) {
        ClientSettings settings = clients.apply(application.name());
        if (gap.cause() == OffsetBreak.Cause.TRIMMED) {
            return CleanupRules.losesWhenTrimmed(new RiskInspection(application, topics, settings, facts), gap.topic());
        }
        // With acks=1, a lower end offset proves nothing. The end that clients see stays behind the acknowledged writes
        // while a follower is slow.
        return settings.acks().filter(ClientSettings.Acks::isWeak).isEmpty();
    }

    /** Returns a problem with what the cached settings of its topic add to it. */
    public Problem withTopicSettings(Application application, Problem problem) {
        return sizeLimits.addTo(problem, application);
    }

    /** Returns the shortest known time for which an input of an application keeps its records. */
    public Optional<Duration> inputRetention(Application application) {
        return application.offsets().topics().stream()
                .flatMap(topic -> facts.settings(topic).value().stream())
                .flatMap(settings -> settings.cleanup().retention().stream())
                .min(Comparator.naturalOrder());
    }

    @Override
    public void close() {
        asker.close();
    }
}
