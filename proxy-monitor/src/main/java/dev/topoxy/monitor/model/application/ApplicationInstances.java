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

/** Counts and names the instances of one application, as far as this proxy knows them. */
public final class ApplicationInstances {

    private final Application application;
    private final Membership membership;

    ApplicationInstances(Application application) {
        this.application = application;
        this.membership = application.membership();
    }

    /** Returns the number of instances, including those that have stopped sending heartbeats. */
    public int count() {
        return count(membership.members());
    }

    /** Returns the number of instances that have a live member. */
    public int countAlive() {
        List<Member> alive = membership.members().stream()
                .filter(member -> application.stateOf(member).isAlive())
                .toList();
        return alive.isEmpty() && !membership.members().isEmpty() ? 0 : count(alive);
    }

    private int count(List<Member> members) {
        // Each plain consumer counts as one instance, because the default client ids are the same in every process.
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
     * Returns whether some instances of the application are missing from this proxy's view. If the total number of
     * instances is unknown, the task ids decide. The tasks of a subtopology are numbered without gaps, so a missing
     * number must belong to a member that this proxy does not see.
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

    /**
     * Translates the name of an instance in a failed request or an aborted transaction to its name in the list of
     * members.
     */
    public String nameOf(String instance) {
        return application.errors().instances().stream()
                .filter(each -> each.instance().equals(instance))
                .max(Comparator.comparing(InstanceHeartbeats::seen))
                .map(this::listedName)
                .orElse(instance);
    }

    /**
     * Returns the name in the list of members. If several instances have the same name, that list appends an address or
     * a process id.
     */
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
