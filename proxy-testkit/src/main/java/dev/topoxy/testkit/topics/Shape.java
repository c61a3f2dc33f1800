package dev.topoxy.testkit.topics;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The recipe of an application with the inputs {@code a} and {@code b}. The records of {@code a} take a route to the logic,
 * and its results take another to the output.
 *
 * @param fixedSize the partitions of the topics whose size the application decides
 */
public record Shape(
        Source source,
        Route route,
        Logic logic,
        Route exit,
        Set<Trait> traits,
        int sizeOfA,
        int sizeOfB,
        int fixedSize) {

    public enum Source {
        STREAM,
        TABLE,
        MERGE,
        TWO_TOPICS
    }

    public enum Route {
        DIRECT,
        /** {@code selectKey}, after which the next stateful operator adds a repartition topic. */
        NEW_KEY,
        REPARTITION,
        FIXED_REPARTITION,
        /** A topic of the user that the application writes and reads. */
        OWN_TOPIC
    }

    public enum Logic {
        COPY,
        COUNT,
        COUNT_WITHOUT_CHANGELOG,
        /** Pairs each record with the one before it, so that any change of their order shows. */
        PREDECESSOR,
        /** Gives each record the time since the one before it, so that any change of a timestamp shows. */
        INTERVAL,
        /** Skips the records whose offset is not above the last one that the task has seen. */
        REMEMBERED_OFFSET,
        WINDOW_COUNT,
        /** Emits each session once it has closed. */
        SUPPRESSED_SESSIONS,
        TABLE_JOIN,
        /** A join with a table whose rows change between two records of a key. */
        CHANGING_TABLE_JOIN,
        GLOBAL_JOIN,
        FOREIGN_KEY_JOIN,
        STREAM_JOIN,
        /** A join in which {@code b} gets a new key too. */
        REKEYED_STREAM_JOIN;

        boolean readsTable() {
            return this == TABLE_JOIN || this == CHANGING_TABLE_JOIN || this == GLOBAL_JOIN || this == FOREIGN_KEY_JOIN;
        }

        boolean joinsStreams() {
            return this == STREAM_JOIN || this == REKEYED_STREAM_JOIN;
        }

        boolean joins() {
            return readsTable() || joinsStreams();
        }

        boolean hasWindows() {
            return this == WINDOW_COUNT || this == SUPPRESSED_SESSIONS || joinsStreams();
        }
    }

    /** Returns a shape without traits, and with two partitions everywhere. */
    public static Shape of(Source source, Route route, Logic logic) {
        return new Shape(source, route, logic, Route.DIRECT, Set.of(), 2, 2, 2);
    }

    public Shape with(Trait... more) {
        Set<Trait> all = EnumSet.noneOf(Trait.class);
        all.addAll(traits);
        Collections.addAll(all, more);
        return new Shape(source, route, logic, exit, all, sizeOfA, sizeOfB, fixedSize);
    }

    public Shape withExit(Route other) {
        return new Shape(source, route, logic, other, traits, sizeOfA, sizeOfB, fixedSize);
    }

    /** Returns this shape with the same number of partitions everywhere. */
    public Shape withSize(int size) {
        return new Shape(source, route, logic, exit, traits, size, size, size);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns the shape of the application that {@link Trait#WINDOWS_DOWNSTREAM} adds. */
    Shape downstream() {
        Set<Trait> shared = EnumSet.of(Trait.SHORT_GRACE, Trait.RESERIALIZED_KEYS, Trait.WINDOWED_KEYS);
        shared.retainAll(traits);
        return new Shape(
                Source.STREAM, Route.DIRECT, Logic.WINDOW_COUNT, Route.DIRECT, shared, sizeOfA, sizeOfA, sizeOfA);
    }

    boolean merges() {
        return source == Source.MERGE || source == Source.TWO_TOPICS;
    }

    List<String> inputs() {
        return merges() || logic.joins() ? List.of("a", "b") : List.of("a");
    }

    int sizeOf(String input) {
        return input.equals("a") ? sizeOfA : sizeOfB;
    }

    @Override
    public String toString() {
        return "%s, %s, %s, %s, %s, sizes %d %d %d"
                .formatted(source, route, logic, exit, traits, sizeOfA, sizeOfB, fixedSize);
    }
}
