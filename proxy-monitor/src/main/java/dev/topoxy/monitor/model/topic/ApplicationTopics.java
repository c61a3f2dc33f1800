package dev.topoxy.monitor.model.topic;

import dev.topoxy.filters.topology.InternalTopics;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that is known about the topics and state stores of one application or other group. {@link TopicDirectory} merges
 * it from the topology, the traffic and the history of versions. Names are untrusted text from clients.
 *
 * @param isDescribed whether the application has a topology description; otherwise outputs and stores may be missing
 * @param hasAllChangelogs whether the running version is known to have no other changelogs
 * @param uses sorted by topic
 * @param stores sorted
 */
public record ApplicationTopics(
        String application, boolean isDescribed, boolean hasAllChangelogs, List<Use> uses, List<String> stores) {

    /** What a topic is to an application. */
    public enum Role {
        INPUT,
        /** An input that matches the pattern of a source. */
        PATTERN_INPUT,
        /** The input of a global table or store. */
        GLOBAL_INPUT,
        /** An input from which a table is restored, in place of a changelog. The topic also has its role as an input. */
        TABLE_INPUT,
        OUTPUT,
        REPARTITION,
        CHANGELOG,
        /** An internal topic that only an earlier version has used. */
        LEFTOVER,
        /** An output of an earlier version, which the running version neither names nor is known to have written. */
        FORMER_OUTPUT,
        /** The group has committed offsets in the topic, but is not known to read it now. */
        OFFSETS;

        public boolean isRead() {
            return this == INPUT || this == PATTERN_INPUT || this == GLOBAL_INPUT;
        }

        public boolean isInternal() {
            return this == REPARTITION || this == CHANGELOG;
        }

        public boolean isOfEarlierVersion() {
            return this == LEFTOVER || this == FORMER_OUTPUT;
        }
    }

    /** The evidence for a use, strongest first. */
    public enum Source {
        /** The topology has the topic, or the store of a changelog. For a former use, an earlier topology has. */
        DESCRIBED,
        /** The traffic, the client metrics or the brokers show the use. */
        OBSERVED,
        /** Only the name of the topic or of a client suggests the use, or for a table the lack of a changelog. */
        GUESSED
    }

    /**
     * One way in which an application uses a topic.
     *
     * @param lastSeen empty if the use has not been seen in the traffic
     */
    public record Use(String topic, Role role, Source source, Optional<Instant> lastSeen) {}

    /** Returns the topics that the application is known to read, without internal ones. */
    public List<String> reads() {
        return topics(Role::isRead);
    }

    /** Returns the topics that the application is known to write, without internal ones. */
    public List<String> writes() {
        return topics(Role.OUTPUT::equals);
    }

    /** Returns the {@link #writes}, and those of the internal topics that are among the given inputs of any application. */
    List<String> writes(Set<String> inputs) {
        return Stream.concat(
                        writes().stream(), topics(Role::isInternal).stream().filter(inputs::contains))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the writes that the application is seen to make although its description lacks them. */
    List<Use> undescribedWrites() {
        return uses.stream()
                .filter(use -> isDescribed && use.role == Role.OUTPUT && use.source == Source.OBSERVED)
                .toList();
    }

    /** Returns the topics that are known to have one of some roles, sorted. Guesses are left out. */
    public List<String> topics(Predicate<Role> roles) {
        return uses.stream()
                .filter(use -> roles.test(use.role) && use.source != Source.GUESSED)
                .map(Use::topic)
                .distinct()
                .toList();
    }

    /** Returns the names of the topics, sorted. Leaves out those that only the history has, which may no longer exist. */
    public List<String> names() {
        return uses.stream()
                .filter(use -> !use.role.isOfEarlierVersion() || use.lastSeen.isPresent())
                .map(Use::topic)
                .distinct()
                .toList();
    }

    /** Returns the topics that are named like changelogs of the application, but may be those of another one. */
    public Set<String> possibleChangelogs() {
        return uses.stream()
                .filter(use -> use.role == Role.CHANGELOG && use.source == Source.GUESSED)
                .map(Use::topic)
                .filter(topic -> !stores.contains(InternalTopics.store(application, topic)))
                .collect(Collectors.toSet());
    }

    public List<Use> usesOf(String topic) {
        return uses.stream().filter(use -> use.topic.equals(topic)).toList();
    }

    /**
     * Returns whether the name of a topic or store contains a substring, ignoring case.
     *
     * @param part text in lower case
     */
    public boolean hasNameWith(String part) {
        return Stream.concat(names().stream(), stores.stream())
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(part));
    }
}
