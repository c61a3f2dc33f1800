package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.InstanceHeartbeats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts and names the instances of an application that this proxy sees. */
public final class ApplicationInstances {

    private final Application application;
    private final Membership membership;

    ApplicationInstances(Application application) {
        this.application = application;
        this.membership = application.membership();
    }

    /** Returns their number, including silent ones. */
    public int count() {
        return count(membership.members());
    }

    /** Returns the number of those that have a member that is alive. */
    public int countAlive() {
        List<Member> alive = membership.members().stream()
                .filter(member -> application.stateOf(member).isAlive())
                .toList();
        return alive.isEmpty() && !membership.members().isEmpty() ? 0 : count(alive);
    }

    private int count(List<Member> members) {
        // Each plain consumer counts, because their default client ids are the same in each process.
        if (membership.isPlainConsumer()) {
            return members.size();
        }
        Stream<String> processes = members.isEmpty()
                ? processesWithMetrics()
                : members.stream()
                        .map(member -> member.processId().orElseGet(() -> member.instance() + " " + member.address()));
        return (int) processes.distinct().count();
    }

    private Stream<String> processesWithMetrics() {
        return application.metrics().threads().stream()
                .map(thread -> Member.thread(thread.clientId()).isPresent()
                        ? Member.instance(thread.clientId())
                        : thread.memberId());
    }

    /**
     * Returns whether other proxies see a part of the application. If the number of instances is unknown, the
     * tasks show it: those of a subtopology are numbered without gaps, so members elsewhere must have the missing ones.
     */
    public boolean isPartial() {
        if (membership.processes().isPresent()) {
            return !membership.members().isEmpty()
                    && count() < membership.processes().getAsInt();
        }
        Map<String, List<String>> partitions = application.activeTasks().keySet().stream()
                .collect(Collectors.groupingBy(
                        Tasks::subtopology, Collectors.mapping(Tasks::partition, Collectors.toList())));
        return partitions.values().stream()
                .anyMatch(known -> !known.get(known.size() - 1).equals(String.valueOf(known.size() - 1)));
    }

    /** Returns the name of the instance that a member belongs to, if the member is known. */
    public Optional<String> ofMember(String memberId) {
        return Stream.concat(
                        membership.members().stream()
                                .filter(member -> member.id().equals(memberId))
                                .map(Member::instance),
                        application.metrics().threads().stream()
                                .filter(thread -> thread.memberId().equals(memberId))
                                .map(thread -> Member.instance(thread.clientId())))
                .findFirst();
    }

    /** Returns the name that the list of members has, or had, for the instance in a failure or an abort. */
    public String nameOf(String instance) {
        return application.errors().instances().stream()
                .filter(each -> each.instance().equals(instance))
                .max(Comparator.comparing(InstanceHeartbeats::seen))
                .map(this::listedName)
                .orElse(instance);
    }

    /** The list appends an address or a process id to a name that several instances have. */
    private String listedName(InstanceHeartbeats instance) {
        String address = instance.source().address();
        return membership.members().stream()
                .filter(member -> member.clientId().equals(instance.clientId()))
                .filter(member -> member.address().equals(address))
                .filter(Member::hasQualifiedName)
                .map(Member::instance)
                .findFirst()
                .orElse(instance.name());
    }
}
