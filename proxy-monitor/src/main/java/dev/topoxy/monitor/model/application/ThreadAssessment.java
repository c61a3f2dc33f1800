package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.model.restore.Restore.Role;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.ThreadWaits;
import dev.topoxy.monitor.observe.activity.ThreadWaits.DominantActivity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides what one thread of an application is doing, such as processing, restoring, rebalancing or waiting for a
 * broker. The decision combines the timing of the thread's requests with the state of the thread's group member. This
 * is the only class that makes that decision.
 *
 * @param name the name of the thread in its instance
 * @param waits the timing of the thread's requests; empty if its connections are unknown, or cannot be told apart from
 *     those of another member
 * @param partitions the states of the partitions that are assigned to the thread's member
 */
record ThreadAssessment(
        Application application,
        String instance,
        String name,
        Optional<Member> member,
        Optional<ThreadWaits> waits,
        Set<PartitionState> partitions) {

    private static final String GLOBAL_CONSUMER = "-global-consumer";
    private static final String GLOBAL_THREAD = "GlobalStreamThread";

    /**
     * Returns an assessment for each member of an application, and for each of its other consumers. The combination of
     * instance and thread name is unique.
     */
    static List<ThreadAssessment> all(Application application, List<ThreadWaits> measured) {
        if (application.discovered().isPresent()) {
            return List.of();
        }
        Map<String, Set<PartitionState>> states = new HashMap<>();
        for (PartitionOffsets partition : application.offsets().partitions()) {
            partition
                    .member()
                    .ifPresent(id -> states.computeIfAbsent(id, first -> EnumSet.noneOf(PartitionState.class))
                            .add(partition.state()));
        }
        Map<List<String>, List<Member>> members = application.membership().members().stream()
                .collect(Collectors.groupingBy(member -> List.of(member.clientId(), member.address())));
        Map<String, ThreadWaits> ofMember = new HashMap<>();
        List<ThreadAssessment> others = new ArrayList<>();
        for (ThreadWaits waits : measured) {
            List<Member> namesakes = members.getOrDefault(List.of(waits.clientId(), waits.address()), List.of());
            if (namesakes.isEmpty()) {
                String instance = application.instances().nameOf(waits.instance());
                String name = nameOf(waits.clientId());
                others.add(new ThreadAssessment(
                        application, instance, name, Optional.empty(), Optional.of(waits), Set.of()));
            }
            ownerOf(waits, namesakes, application).ifPresent(owner -> ofMember.put(owner.id(), waits));
        }
        List<ThreadAssessment> all = new ArrayList<>();
        for (Restore load : application.restores().of(Role.GLOBAL)) {
            all.add(new ThreadAssessment(
                    application, load.instance(), GLOBAL_THREAD, Optional.empty(), Optional.empty(), Set.of()));
        }
        application.membership().members().stream()
                .sorted(Comparator.comparing(Member::lastSeen).reversed())
                .forEach(member -> all.add(new ThreadAssessment(
                        application,
                        member.instance(),
                        nameOf(member.clientId()),
                        Optional.of(member),
                        Optional.ofNullable(ofMember.get(member.id())),
                        states.getOrDefault(member.id(), Set.of()))));
        all.addAll(others);
        Map<List<String>, ThreadAssessment> distinct = new LinkedHashMap<>();
        all.forEach(thread -> distinct.putIfAbsent(List.of(thread.instance, thread.name), thread));
        return List.copyOf(distinct.values());
    }

    /**
     * Returns the member that the measured connections belong to, if that is unambiguous. Several members can have the
     * same client id and address behind sidecars, or while a crashed process is still listed in the group.
     */
    private static Optional<Member> ownerOf(ThreadWaits waits, List<Member> namesakes, Application application) {
        List<Member> candidates = namesakes;
        if (candidates.size() > 1) {
            candidates = namesakes.stream()
                    .filter(member -> application.stateOf(member).isAlive())
                    .toList();
        }
        if (candidates.size() > 1) {
            String instance = application.instances().nameOf(waits.instance());
            candidates = candidates.stream()
                    .filter(member -> member.instance().equals(instance))
                    .toList();
        }
        return candidates.size() == 1 ? Optional.of(candidates.get(0)) : Optional.empty();
    }

    private static String nameOf(String clientId) {
        OptionalInt number = Member.thread(clientId);
        String other = clientId.endsWith(GLOBAL_CONSUMER) ? GLOBAL_THREAD : clientId;
        return number.isPresent() ? "StreamThread-" + number.getAsInt() : other;
    }

    Optional<String> memberId() {
        return member.map(Member::id);
    }

    boolean isConnected() {
        return waits.map(ThreadWaits::connected).orElseGet(() -> state().isAlive());
    }

    DominantActivity verdict() {
        boolean isBehind = partitions.contains(PartitionState.BEHIND) || partitions.contains(PartitionState.BLOCKED);
        DominantActivity measured =
                waits.map(each -> each.judge(isBehind)).orElse(DominantActivity.of(Activity.UNKNOWN));
        if (measured.activity() == Activity.REBALANCING) {
            return measured;
        } else if (restores(Role.ACTIVE, restore -> restore.member().equals(memberId()))) {
            return DominantActivity.of(Activity.RESTORING);
        } else if (name.equals(GLOBAL_THREAD)
                && restores(Role.GLOBAL, load -> load.instance().equals(instance))) {
            return DominantActivity.of(Activity.LOADING_GLOBAL_TABLE);
        }
        // A thread that sends no requests is only processing if it is alive and has something to read. The checks below
        // test that.
        if (measured.activity() != Activity.PROCESSING && measured.activity() != Activity.UNKNOWN) {
            return measured;
        }
        // A client does not even try to connect to a broker that is down, so its silence may be a wait for that broker.
        if (!application.obstacles().outages().isEmpty()
                && waits.filter(ThreadWaits::isSilent).isPresent()) {
            return DominantActivity.of(Activity.UNKNOWN);
        }
        return switch (state()) {
            case SILENT -> DominantActivity.of(Activity.UNKNOWN);
            case GONE -> measured;
            case JOINING ->
                measured.activity() == Activity.UNKNOWN ? DominantActivity.of(Activity.REBALANCING) : measured;
            case RUNNING -> member.orElseThrow().hasNothingToRead() ? DominantActivity.of(whileUnassigned()) : measured;
        };
    }

    private boolean restores(Role role, Predicate<Restore> isOwn) {
        return application.restores().of(role).stream().anyMatch(isOwn);
    }

    private MemberState state() {
        return member.map(application::stateOf).orElse(MemberState.GONE);
    }

    private Activity whileUnassigned() {
        boolean isMoving = application.interruptions().anyMatch(interruption -> interruption.reason() == Reason.MOVED);
        return isMoving ? Activity.REBALANCING : Activity.IDLE;
    }
}
