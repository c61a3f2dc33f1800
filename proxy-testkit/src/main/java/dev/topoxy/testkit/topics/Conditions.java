package dev.topoxy.testkit.topics;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Decides Topoxy's conditions as the author of an application would, from its code and settings. */
public final class Conditions {

    private static final Pattern REPARTITION_TOPIC = Pattern.compile("\\S+-repartition");

    private Conditions() {}

    /** Returns whether a condition holds. {@code statement} is Topoxy's text, which may name topics. */
    public static boolean holds(ShapeApp app, String condition, String statement) {
        return switch (condition) {
            case "earliest" -> !"latest".equals(app.settings.get("auto.offset.reset"));
            case "any_order" -> !app.shape.dependsOnOrder();
            // The short grace period is longer than a heartbeat interval, and shorter than metadata.max.age.ms.
            case "late_records" -> !(app.shape.dropsLateRecords() && app.isClassic());
            case "out_of_order", "java_partitioner" -> true;
            case "fixed_partitions" ->
                REPARTITION_TOPIC
                        .matcher(statement)
                        .results()
                        .map(MatchResult::group)
                        .allMatch(topic -> isFixed(app, topic));
            case "no_idling", "stateless" -> false;
            default -> throw new AssertionError("unknown condition " + condition);
        };
    }

    private static boolean isFixed(ShapeApp app, String topic) {
        return topic.endsWith("-fixed-repartition")
                || app.edits.afterSource.values().stream().anyMatch(added -> topic.contains(added.name()))
                || app.edits.sizes.keySet().stream().anyMatch(name -> topic.endsWith(name + "-repartition"));
    }
}
