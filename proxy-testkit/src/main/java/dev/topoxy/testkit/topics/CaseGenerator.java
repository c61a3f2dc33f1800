package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.topics.Change.Twist;
import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import dev.topoxy.testkit.topics.Shape.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Generates the shapes and changes of the twins from a seed. It only leaves out combinations whose results are wrong, or
 * depend on a race, even if nothing changes. What Topoxy makes of a case plays no part.
 */
public final class CaseGenerator {

    private static final int GROWTHS = 3;

    private final Random random;

    public CaseGenerator(int seed) {
        // The first numbers of neighboring seeds are alike.
        random = new Random(new Random(seed).nextLong());
    }

    /** Returns a shape that runs with the classic protocol. */
    public Shape shape() {
        Shape shape = topology();
        for (Trait trait : Trait.values()) {
            if (random.nextInt(100) < percentWith(trait) && fits(shape, trait)) {
                shape = shape.with(trait);
            }
        }
        // With equal sizes, each partition has one writer, so no record overtakes another.
        return shape.has(Trait.SHORT_GRACE) ? shape.withSize(shape.sizeOfA()) : shape;
    }

    /** Returns three changes of partitions, and for one shape in three a switch of the protocol. */
    public List<Change> changes(Shape shape) {
        List<Change> changes = new ArrayList<>();
        while (changes.size() < GROWTHS) {
            String input = shape.inputs().get(random.nextInt(shape.inputs().size()));
            Twist twist = changes.isEmpty() ? Twist.NONE : pick(Twist.values());
            if (fits(shape, input, twist)) {
                String protocol = random.nextInt(2) == 0 || stallsWithStreamsProtocol(shape) ? "classic" : "streams";
                changes.add(new Change(protocol, input, size(), twist, random.nextBoolean()));
            }
        }
        if (random.nextInt(3) == 0) {
            changes.add(Change.SWITCH);
        }
        return changes;
    }

    /** The tasks that only one of the merged inputs has a partition for wait for the other input forever. */
    private static boolean stallsWithStreamsProtocol(Shape shape) {
        return shape.merges() && shape.sizeOfA() != shape.sizeOfB() && !shape.has(Trait.NO_IDLING);
    }

    private Shape topology() {
        Logic logic = switch (random.nextInt(4)) {
            case 0 -> Logic.COPY;
            case 1 -> pick(Logic.COUNT, Logic.PREDECESSOR, Logic.INTERVAL);
            default -> pick(Logic.values());
        };
        Source source = !logic.joins() && random.nextInt(4) == 0
                ? pick(Source.MERGE, Source.TWO_TOPICS)
                : pick(Source.STREAM, Source.STREAM, Source.STREAM, Source.STREAM, Source.TABLE);
        if (logic == Logic.REMEMBERED_OFFSET) {
            // One offset cannot stand for two topics.
            source = Source.STREAM;
        }
        // Behind another topic, the records of a backlog would meet later rows.
        Route route =
                logic == Logic.CHANGING_TABLE_JOIN || random.nextInt(3) == 0 ? Route.DIRECT : pick(Route.values());
        Route exit = random.nextInt(4) == 0 ? pick(Route.values()) : Route.DIRECT;
        int sizeOfA = size();
        int sizeOfB = random.nextBoolean() ? sizeOfA : size();
        int fixedSize = size();
        if (logic == Logic.TABLE_JOIN || logic == Logic.CHANGING_TABLE_JOIN || logic == Logic.STREAM_JOIN) {
            // Kafka only adapts the size of a repartition topic that the code leaves open.
            sizeOfB = switch (route) {
                case DIRECT -> sizeOfA;
                case FIXED_REPARTITION, OWN_TOPIC -> fixedSize;
                case NEW_KEY, REPARTITION -> sizeOfB;
            };
        }
        // With a long grace period, no session would close during a trial.
        Set<Trait> traits = logic == Logic.SUPPRESSED_SESSIONS ? Set.of(Trait.SHORT_GRACE) : Set.of();
        return new Shape(source, route, logic, exit, traits, sizeOfA, sizeOfB, fixedSize);
    }

    private static int percentWith(Trait trait) {
        return switch (trait) {
            case NAMED, TWO_INSTANCES, SHORT_GRACE, NO_IDLING -> 50;
            case ROCKSDB -> 45;
            case WINDOWS_DOWNSTREAM, RESERIALIZED_KEYS, ROUND_ROBIN_PRODUCERS -> 30;
            case MISSING_KEYS, LARGE_RECORDS, APPEND_TIME -> 20;
            case WINDOWED_KEYS, FOREIGN_PRODUCERS, OWN_PARTITIONER, NO_TIMESTAMPS -> 12;
        };
    }

    /** Returns whether a trait can join those that come before it in {@link Trait}. */
    private static boolean fits(Shape shape, Trait trait) {
        Logic logic = shape.logic();
        boolean usesTime = logic.hasWindows() || logic == Logic.INTERVAL || shape.has(Trait.WINDOWS_DOWNSTREAM);
        boolean joinsInPlace =
                shape.route() == Route.DIRECT && logic != Logic.FOREIGN_KEY_JOIN && logic != Logic.REKEYED_STREAM_JOIN;
        // The application would write a key to another partition than the one that it came from.
        boolean mayMoveKeys = !shape.has(Trait.SHORT_GRACE) && (!logic.joins() || joinsInPlace);
        boolean hasTwoTimedInputs = shape.inputs().size() > 1 && shape.has(Trait.SHORT_GRACE);
        return switch (trait) {
            case NAMED, LARGE_RECORDS -> true;
            case ROCKSDB -> logic != Logic.COPY && logic != Logic.GLOBAL_JOIN;
            // A task that moves is restored, or loses its state. An instance that runs may get one input of a burst
            // first.
            case TWO_INSTANCES ->
                !shape.has(Trait.ROCKSDB)
                        && logic != Logic.COUNT_WITHOUT_CHANGELOG
                        && logic != Logic.CHANGING_TABLE_JOIN
                        && !hasTwoTimedInputs;
            case WINDOWS_DOWNSTREAM -> !logic.joins() && !logic.hasWindows();
            case SHORT_GRACE ->
                (logic.hasWindows() || shape.has(Trait.WINDOWS_DOWNSTREAM))
                        && (!logic.joins() || joinsInPlace)
                        && !(shape.inputs().size() > 1 && shape.has(Trait.TWO_INSTANCES));
            case NO_IDLING -> shape.merges() && !shape.has(Trait.SHORT_GRACE);
            case RESERIALIZED_KEYS, OWN_PARTITIONER -> mayMoveKeys;
            case WINDOWED_KEYS -> mayMoveKeys && !shape.has(Trait.RESERIALIZED_KEYS);
            case FOREIGN_PRODUCERS -> mayMoveKeys && !shape.has(Trait.WINDOWED_KEYS);
            case ROUND_ROBIN_PRODUCERS ->
                shape.inputs().stream().allMatch(input -> shape.sizeOf(input) == 1)
                        && !shape.has(Trait.WINDOWED_KEYS)
                        && !shape.has(Trait.FOREIGN_PRODUCERS);
            case MISSING_KEYS -> shape.source() != Source.TABLE;
            case NO_TIMESTAMPS -> !usesTime && !logic.joins();
            // The records of a burst would all get the same time.
            case APPEND_TIME -> !logic.joins() && !shape.has(Trait.SHORT_GRACE) && !shape.has(Trait.NO_TIMESTAMPS);
        };
    }

    private static boolean fits(Shape shape, String input, Twist twist) {
        return switch (twist) {
            case NONE, BACKLOG, OLD_PRODUCER -> true;
            // The first rows of a table are older than the application.
            case LATEST_IN_SETTINGS, LATEST_WITH_PREFIX, LATEST_IN_CODE ->
                !shape.logic().readsTable();
            case HAS_GROWN -> input.equals("a") && !shape.has(Trait.ROUND_ROBIN_PRODUCERS);
            case HAS_SHRUNK -> input.equals("a") && shape.sizeOfA() > 1;
        };
    }

    private int size() {
        return 1 + random.nextInt(3);
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
