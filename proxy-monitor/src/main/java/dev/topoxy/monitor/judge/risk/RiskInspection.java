package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The working state while one application is checked for risks. This object gives the rules their input. It collects
 * the risks that the rules find, and the kinds of risks that they could not check. Not thread-safe.
 */
final class RiskInspection {

    private final Application application;
    private final ClientSettings clients;
    private final BrokerAnswers facts;
    private final ApplicationTopics topics;
    private final List<String> changelogs;
    private final List<Risk> risks = new ArrayList<>();
    private final Map<BrokerAnswer.Why, Omitted> omitted = new LinkedHashMap<>();
    private boolean hasWindows;

    private record Omitted(Set<Kind> kinds, Set<String> topics) {}

    RiskInspection(Application application, ApplicationTopics topics, ClientSettings clients, BrokerAnswers facts) {
        this.application = application;
        this.clients = clients;
        this.facts = facts;
        this.topics = topics;
        changelogs = topicsThatAre(Role.CHANGELOG::equals);
    }

    Application application() {
        return application;
    }

    ClientSettings clients() {
        return clients;
    }

    BrokerAnswers facts() {
        return facts;
    }

    ApplicationTopics topics() {
        return topics;
    }

    List<String> changelogs() {
        return changelogs;
    }

    List<String> repartitionTopics() {
        return topicsThatAre(Role.REPARTITION::equals);
    }

    /** Returns the topics from which a table is restored, other than changelogs. */
    List<String> tableInputs() {
        return topicsThatAre(role -> role == Role.TABLE_INPUT || role == Role.GLOBAL_INPUT);
    }

    /** Returns whether a table may have no logging, instead of being restored from one of the {@link #tableInputs}. */
    boolean isGuessedTableInput(String topic) {
        return topics.usesOf(topic).stream()
                .filter(use -> use.role() == Role.TABLE_INPUT || use.role() == Role.GLOBAL_INPUT)
                .allMatch(use -> use.source() == Source.GUESSED);
    }

    List<String> written() {
        return topicsThatAre(role -> role == Role.OUTPUT || role.isInternal());
    }

    /** Returns the legal names among the topics with a role, sorted. Includes guesses, which {@link #found} marks. */
    private List<String> topicsThatAre(Predicate<Role> roles) {
        List<String> names = new ArrayList<>();
        String last = "";
        for (Use use : topics.uses()) {
            if (roles.test(use.role()) && !use.topic().equals(last) && LegalTopicNames.isLegal(use.topic())) {
                last = use.topic();
                names.add(last);
            }
        }
        return Collections.unmodifiableList(names);
    }

    /** Returns the topics that only their names make changelogs of the application, sorted. */
    List<String> guessedChangelogs() {
        return topics.uses().stream()
                .filter(use -> use.role() == Role.CHANGELOG && use.source() == Source.GUESSED)
                .map(Use::topic)
                .toList();
    }

    /**
     * Returns whether this is a Streams application. If the proxy has seen no member, the answer is derived from the
     * topics.
     */
    boolean isStreams() {
        Optional<GroupKind> kind = application.membership().kind();
        return kind.map(GroupKind.STREAMS::equals)
                .orElseGet(() -> application.topology().topology().isPresent()
                        || !written().isEmpty());
    }

    boolean hasStreamsProtocol() {
        return application.membership().uses(Protocol.STREAMS);
    }

    /**
     * Returns whether the group coordinator has a topology for the group. If a group has none, Kafka's admin client
     * fails the request for all groups in it.
     */
    boolean canAskForTopology() {
        return hasStreamsProtocol()
                && ((application.hasActiveTasks() && !Diagnosis.isStopped(application))
                        || application.discovered().stream()
                                .anyMatch(group -> group.topology().isPresent()));
    }

    BrokerAnswer<RequestedTopics> requestedTopics() {
        BrokerAnswer<RequestedTopics> fact = facts.requestedTopics(application.name());
        return canAskForTopology() || (hasStreamsProtocol() && fact.value().isPresent())
                ? fact
                : new BrokerAnswer.Absent<>();
    }

    void found(Risk risk) {
        found(risk, Set.copyOf(guessedChangelogs())::contains);
    }

    /** Adds a risk, with a warning about those of its topics that only their names link to the application. */
    void found(Risk risk, Predicate<String> isOnlyNamedAlike) {
        risks.add(risk.goingByName(isOnlyNamedAlike));
    }

    /**
     * Returns the value of an answer that the given kinds of risks depend on. If the answer is unknown, lists those
     * kinds as not checked.
     */
    <T> Optional<T> need(BrokerAnswer<T> fact, Kind... kinds) {
        return need(fact, List.of(), kinds);
    }

    <T> Optional<T> need(BrokerAnswer<T> fact, Collection<String> names, Kind... kinds) {
        if (fact instanceof BrokerAnswer.Unknown<T> unknown) {
            omit(unknown.why(), names, kinds);
        }
        return fact.value();
    }

    /** Like {@link #need}, for the settings of a topic. */
    Optional<LogSettings> settings(String topic, Kind... kinds) {
        return need(facts.settings(topic), List.of(topic), kinds);
    }

    /** Lists kinds of risks as not checked. */
    void omit(BrokerAnswer.Why why, Collection<String> names, Kind... kinds) {
        Omitted all = omitted.computeIfAbsent(why, first -> new Omitted(new HashSet<>(), new HashSet<>()));
        all.kinds.addAll(List.of(kinds));
        all.topics.addAll(names);
    }

    void foundWindows() {
        hasWindows = true;
    }

    RiskReport report() {
        List<UncheckedRisks> notChecked = new ArrayList<>();
        omitted.forEach((why, what) -> notChecked.add(new UncheckedRisks(
                why.cause(), List.copyOf(what.kinds), List.copyOf(what.topics), why.reason(), why.right())));
        return new RiskReport(risks, notChecked, hasWindows);
    }
}
