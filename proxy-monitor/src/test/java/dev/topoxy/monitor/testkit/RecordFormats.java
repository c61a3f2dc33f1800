package dev.topoxy.monitor.testkit;

import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.report.timeline.Timeline;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.util.introspection.FieldSupport;

/**
 * The records that proxies send to each other or store. The names of their components are part of those formats.
 *
 * @param shared the sections of a summary, by name
 * @param checkpoint the sections of a checkpoint, by name. The name of the header is empty.
 * @param timeline the record that a store has for the timeline of an application
 */
public record RecordFormats(
        Map<String, Class<? extends Record>> shared,
        Map<String, Class<? extends Record>> checkpoint,
        Class<? extends Record> timeline) {

    /** Starts a real monitor in each mode, and collects the sections that its features have registered. */
    public static RecordFormats registered() {
        var formats = new RecordFormats(
                new TreeMap<>(Map.of("membership", Membership.class)),
                new TreeMap<>(Map.of("", recordBeside(Checkpoints.class, "CheckpointSections$Header"))),
                recordBeside(Timeline.class, "TimelineArchive$Document"));
        for (Mode mode : Mode.values()) {
            formats.addSections(newModel(mode));
            formats.addSections(newModel(mode).ownApplicationsOnly());
        }
        return formats;
    }

    private static TestModel newModel(Mode mode) {
        return TestModel.on(new VirtualTime(Instant.parse("2026-01-01T00:00:00Z")).newRunner())
                .mode(mode);
    }

    private void addSections(TestModel setup) {
        try (ClusterModel model = setup.start()) {
            Object feature = field(model, "monitor", Optional.class).orElseThrow();
            Optional<?> monitor = field(feature, "monitor", Optional.class);
            shared.putAll(sections(monitor.orElseThrow(), "fleet"));
            checkpoint.putAll(sections(monitor.orElseThrow(), "checkpoints"));
        }
    }

    /** Reads private fields, because the program itself has no reason to reveal what is registered. */
    private static Map<String, Class<? extends Record>> sections(Object monitor, String owner) {
        Map<String, Class<? extends Record>> types = new TreeMap<>();
        Map<?, ?> sections = field(monitor, owner + ".sections.sections", Map.class);
        sections.forEach((name, section) -> {
            Class<?> type = field(section, "type", Class.class);
            types.put((String) name, type.asSubclass(Record.class));
        });
        return types;
    }

    private static <T> T field(Object owner, String path, Class<T> type) {
        return FieldSupport.comparison().fieldValue(path, type, owner);
    }

    private static Class<? extends Record> recordBeside(Class<?> neighbor, String name) {
        try {
            return Class.forName(neighbor.getPackageName() + "." + name).asSubclass(Record.class);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("The record " + name + " was renamed or moved. Update this class.", e);
        }
    }
}
