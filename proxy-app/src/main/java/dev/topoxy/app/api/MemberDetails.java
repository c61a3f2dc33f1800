package dev.topoxy.app.api;

import dev.topoxy.app.json.Records;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.filters.telemetry.ApplicationMetrics.StreamThread;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member of an application, as its heartbeats and its metrics show it.
 *
 * @param waitingSince time since which a member of a new version waits
 */
public record MemberDetails(
        String member,
        String instance,
        @Nullable String process,
        String clientId,
        @Nullable String address,
        @Nullable String instanceId,
        @Nullable String endpoint,
        @Nullable Integer thread,
        @Nullable String state,
        @Nullable Double busy,
        @Nullable Instant lastSeen,
        List<String> active,
        @Nullable List<String> standby,
        @Nullable List<String> warmup,
        @Nullable List<String> partitions,
        @Nullable Double recordsPerSecond,
        @Nullable Instant waitingSince) {

    /** Returns the members of an application, sorted by instance and thread. */
    static List<MemberDetails> all(Application application) {
        Map<String, StreamThread> threads = new HashMap<>();
        application.metrics().threads().forEach(thread -> threads.put(thread.memberId(), thread));
        Map<String, Member> members = new HashMap<>();
        application.membership().members().forEach(member -> members.put(member.id(), member));
        Map<String, List<String>> tasks = new HashMap<>();
        application
                .activeTasks()
                .forEach((task, id) ->
                        tasks.computeIfAbsent(id, first -> new ArrayList<>()).add(task));

        Map<String, MemberDetails> states = new TreeMap<>();
        Stream.concat(members.keySet().stream(), threads.keySet().stream())
                .distinct()
                .forEach(id -> states.put(
                        id,
                        of(
                                application,
                                id,
                                Optional.ofNullable(members.get(id)),
                                Optional.ofNullable(threads.get(id)),
                                tasks.getOrDefault(id, List.of()))));
        application
                .deployment()
                .ifPresent(next -> next.newMembers().forEach(each -> states.put(each.memberId(), waiting(each))));
        return states.values().stream()
                .sorted(Comparator.comparing(MemberDetails::instance)
                        .thenComparingInt(state -> Objects.requireNonNullElse(state.thread, Integer.MAX_VALUE))
                        .thenComparing(state -> state.waitingSince != null))
                .toList();
    }

    private static MemberDetails of(
            Application application,
            String id,
            Optional<Member> member,
            Optional<StreamThread> thread,
            List<String> active) {
        String clientId = member.map(Member::clientId)
                .or(() -> thread.map(StreamThread::clientId))
                .orElse("");
        Optional<Tasks> tasks = member.flatMap(Member::tasks);
        OptionalDouble busy = thread.map(StreamThread::busy).orElse(OptionalDouble.empty());
        return new MemberDetails(
                id,
                member.map(Member::instance).orElseGet(() -> Member.instance(clientId)),
                member.flatMap(Member::processId).orElse(null),
                clientId,
                member.map(Member::address).orElse(null),
                member.flatMap(Member::instanceId).orElse(null),
                member.flatMap(Member::endpoint).orElse(null),
                Numbers.boxed(Member.thread(clientId)),
                thread.flatMap(StreamThread::state).map(Records::word).orElse(null),
                busy.isPresent() ? Math.round(100 * busy.getAsDouble()) / 100.0 : null,
                Stream.of(member.map(Member::lastSeen), thread.map(StreamThread::reportedAt))
                        .flatMap(Optional::stream)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                tasks.map(Tasks::active).orElse(active),
                tasks.map(Tasks::standby).orElse(null),
                tasks.map(Tasks::warmup).orElse(null),
                member.flatMap(Member::partitions).map(Partitions::names).orElse(null),
                Numbers.rounded(application.rate(
                        flow -> flow.direction() == Direction.CONSUMED && active.contains(flow.task()))),
                null);
    }

    private static MemberDetails waiting(Deployment.NewMember member) {
        String clientId = member.clientId();
        return new MemberDetails(
                member.memberId(),
                member.instance(),
                member.processId(),
                clientId,
                null,
                null,
                null,
                Numbers.boxed(Member.thread(clientId)),
                null,
                null,
                null,
                List.of(),
                null,
                null,
                null,
                null,
                member.since());
    }
}
