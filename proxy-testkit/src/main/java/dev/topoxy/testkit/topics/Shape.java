package dev.topoxy.testkit.topics;

import java.util.List;
import java.util.Random;

/**
 * The recipe of an application with the inputs {@code a} and {@code b}. The records of {@code a} take a route to the logic,
 * and its results take another to the output.
 *
 * @param isNamed whether the code names its stores and repartition topics
 * @param hasShortGrace whether windows have a grace period of 90 seconds, and not of an hour
 * @param fixedSize the partitions of the topics whose size the application decides
 */
public record Shape(
        Source source,
        Route route,
        Logic logic,
        Route exit,
        boolean isNamed,
        boolean hasShortGrace,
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
        WINDOW_COUNT,
        TABLE_JOIN,
        GLOBAL_JOIN,
        FOREIGN_KEY_JOIN,
        STREAM_JOIN,
        /** A join in which {@code b} gets a new key too. */
        REKEYED_STREAM_JOIN;

        boolean readsTable() {
            return this == TABLE_JOIN || this == GLOBAL_JOIN || this == FOREIGN_KEY_JOIN;
        }

        boolean joinsStreams() {
            return this == STREAM_JOIN || this == REKEYED_STREAM_JOIN;
        }
    }

    /** Returns a shape with generated names, long grace periods, and two partitions everywhere. */
    public static Shape of(Source source, Route route, Logic logic) {
        return new Shape(source, route, logic, Route.DIRECT, false, false, 2, 2, 2);
    }

    public Shape named() {
        return new Shape(source, route, logic, exit, true, hasShortGrace, sizeOfA, sizeOfB, fixedSize);
    }

    public Shape withShortGrace() {
        return new Shape(source, route, logic, exit, isNamed, true, sizeOfA, sizeOfB, fixedSize);
    }

    public Shape withExit(Route other) {
        return new Shape(source, route, logic, other, isNamed, hasShortGrace, sizeOfA, sizeOfB, fixedSize);
    }

    /** Returns a shape that runs with the classic protocol. */
    public static Shape generate(Random random) {
        Logic logic = random.nextInt(4) == 0 ? Logic.COPY : pick(random, Logic.values());
        boolean isJoin = logic.readsTable() || logic.joinsStreams();
        Source source = pick(random, Source.STREAM, Source.STREAM, Source.STREAM, Source.TABLE);
        if (!isJoin && random.nextInt(3) == 0) {
            source = pick(random, Source.MERGE, Source.TWO_TOPICS);
        }
        Route route = random.nextInt(4) == 0 ? Route.FIXED_REPARTITION : pick(random, Route.values());
        Route exit = random.nextInt(3) == 0 ? pick(random, Route.values()) : Route.DIRECT;
        int sizeOfA = 1 + random.nextInt(3);
        int sizeOfB = random.nextBoolean() ? sizeOfA : 1 + random.nextInt(3);
        int fixedSize = 1 + random.nextInt(3);
        if (logic == Logic.TABLE_JOIN || logic == Logic.STREAM_JOIN) {
            // Kafka only adapts the size of a repartition topic that the code leaves open.
            sizeOfB = switch (route) {
                case DIRECT -> sizeOfA;
                case FIXED_REPARTITION, OWN_TOPIC -> fixedSize;
                case NEW_KEY, REPARTITION -> sizeOfB;
            };
        }
        return new Shape(
                source, route, logic, exit, random.nextBoolean(), random.nextBoolean(), sizeOfA, sizeOfB, fixedSize);
    }

    @SafeVarargs
    private static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean merges() {
        return source == Source.MERGE || source == Source.TWO_TOPICS;
    }

    List<String> inputs() {
        return merges() || logic.readsTable() || logic.joinsStreams() ? List.of("a", "b") : List.of("a");
    }

    int sizeOf(String input) {
        return input.equals("a") ? sizeOfA : sizeOfB;
    }

    /** Returns whether a window drops the records that are minutes late. */
    boolean dropsLateRecords() {
        return hasShortGrace && (logic == Logic.WINDOW_COUNT || logic.joinsStreams());
    }

    boolean dependsOnOrder() {
        return dropsLateRecords() || logic == Logic.PREDECESSOR || logic == Logic.FOREIGN_KEY_JOIN;
    }
}
