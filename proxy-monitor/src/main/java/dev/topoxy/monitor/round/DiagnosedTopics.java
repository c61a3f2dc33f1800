package dev.topoxy.monitor.round;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The sources of the {@link TopicDirectory} for one round of the diagnosis. */
record DiagnosedTopics(GroupCatalog groups, Set<String> diagnosed, Verdicts verdicts, Optional<RiskChecks> risks)
        implements TopicDirectory.Sources {

    @Override
    public List<String> names() {
        return diagnosed.stream().sorted().toList();
    }

    @Override
    public Optional<Application> lastSnapshot(String name) {
        return verdicts.find(name).map(Verdict::application);
    }

    @Override
    public Set<String> seenTopics(String name) {
        return verdicts.find(name).map(verdict -> verdict.snapshot().topics()).orElse(Set.of());
    }

    @Override
    public Optional<RequestedTopics> requestedTopics(String name, Instant since) {
        return risks.flatMap(checks -> checks.requestedTopics(name, since));
    }
}
