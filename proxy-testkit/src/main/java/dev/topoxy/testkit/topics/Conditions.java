package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Decides Topoxy's conditions as the author of an application would: from its code and settings, by what each statement says.
 * It knows nothing about the records or their producers, and nothing about what a change will do.
 */
final class Conditions {

    private static final Pattern REPARTITION_TOPIC = Pattern.compile("[\\w.-]+-repartition");

    private Conditions() {}

    /** Returns whether a condition holds. {@code statement} is Topoxy's text, which may name topics. */
    static boolean holds(ShapeApp app, String condition, String statement) {
        Shape shape = app.shape;
        Logic logic = shape.logic();
        return switch (condition) {
            case "earliest" -> !app.startsAtLatest();
            // It is only asked of groups without a topology, whose owners may publish one instead.
            case "stateless" -> false;
            case "key_order" -> !logic.hasWindows() && !logic.joins() && logic != Logic.REMEMBERED_OFFSET;
            case "out_of_order" -> !dependsOnOrderOfKeys(shape);
            case "copy_checked" -> !shape.has(Trait.OWN_PARTITIONER);
            case "fixed_partitions" -> areFixed(app, statement);
            case "no_idling" -> shape.has(Trait.NO_IDLING);
            case "any_order" -> !dependsOnAnyOrder(shape);
            case "late_records" -> !missesLateRecords(app) && !(dependsOnAnyOrder(shape) && app.isPaused());
            default -> throw new AssertionError("unknown condition " + condition);
        };
    }

    /** Returns whether a result changes if the records of one key overtake those of another by minutes. */
    private static boolean dependsOnOrderOfKeys(Shape shape) {
        return (shape.logic().hasWindows() && shape.has(Trait.SHORT_GRACE))
                || shape.logic() == Logic.CHANGING_TABLE_JOIN;
    }

    /** The statement counts all latest values, windows and joins. */
    private static boolean dependsOnAnyOrder(Shape shape) {
        boolean ignoresOrder = List.of(Logic.COPY, Logic.COUNT, Logic.COUNT_WITHOUT_CHANGELOG, Logic.REMEMBERED_OFFSET)
                .contains(shape.logic());
        return !ignoresOrder || keepsLatestValues(shape) || shape.has(Trait.WINDOWS_DOWNSTREAM);
    }

    private static boolean keepsLatestValues(Shape shape) {
        return shape.source() == Shape.Source.TABLE || shape.exit() == Route.NEW_KEY;
    }

    /** A short grace period, and the lead of a table's rows, exceed a heartbeat interval but not {@code metadata.max.age.ms}. */
    private static boolean missesLateRecords(ShapeApp app) {
        Shape shape = app.shape;
        return shape.logic() == Logic.CHANGING_TABLE_JOIN
                || (app.isClassic()
                        && (shape.has(Trait.SHORT_GRACE) || shape.logic().readsTable()));
    }

    private static boolean areFixed(ShapeApp app, String statement) {
        List<String> topics = REPARTITION_TOPIC
                .matcher(statement)
                .results()
                .map(MatchResult::group)
                .toList();
        if (topics.isEmpty()) {
            throw new AssertionError("no repartition topic in: " + statement);
        }
        return topics.stream().allMatch(topic -> isFixed(app, topic));
    }

    private static boolean isFixed(ShapeApp app, String topic) {
        return topic.endsWith("-fixed-repartition")
                || app.edits.sizes.keySet().stream()
                        .anyMatch(name -> name.isEmpty()
                                ? topic.contains("KSTREAM-REPARTITION-")
                                : topic.equals(app.id() + "-" + name + "-repartition"));
    }
}
