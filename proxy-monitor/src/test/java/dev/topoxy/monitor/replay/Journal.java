package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** The story of a replay: marks, disturbances, and each change in what a proxy shows. */
final class Journal {

    private record Line(long at, String text) {}

    private final Plan plan;
    private final List<Line> lines = new ArrayList<>();
    private final Map<ReplayedProxy, String> outlines = new HashMap<>();
    private final Map<ReplayedProxy, String> activities = new HashMap<>();
    private final Map<ReplayedProxy, Set<TopicPartition>> exports = new HashMap<>();

    Journal(Recording recording, Plan plan) {
        this.plan = plan;
        recording.marks().forEach(mark -> add(mark.at(), "# " + (mark instanceof Mark.Note note ? note.text() : mark)));
    }

    void add(long at, String text) {
        lines.add(new Line(at, text));
    }

    void add(Shown shown) {
        String name = plan.nameOf(shown.proxy().number());
        String outline =
                shown.outline() + shown.whyUnknown().map(why -> ": " + why).orElse("");
        if (!outline.equals(outlines.put(shown.proxy(), outline))) {
            add(
                    shown.at(),
                    name + " shows " + outline
                            + shown.problems().stream()
                                    .map(problem -> "\n            " + Shown.sentences(problem))
                                    .collect(Collectors.joining()));
        }
        String doing =
                shown.proxy().applications().verdictOn(plan.recording()).application().activity().threads().stream()
                        .flatMap(thread ->
                                thread.now().map(span -> thread.thread() + " " + Plan.word(span.activity())).stream())
                        .collect(Collectors.joining(", "));
        if (!doing.equals(activities.getOrDefault(shown.proxy(), ""))) {
            activities.put(shown.proxy(), doing);
            add(shown.at(), name + " sees " + doing);
        }
        if (!shown.exported().keySet().equals(exports.getOrDefault(shown.proxy(), Set.of()))) {
            exports.put(shown.proxy(), shown.exported().keySet());
            add(
                    shown.at(),
                    name + " exports "
                            + shown.exported().keySet().stream()
                                    .map(String::valueOf)
                                    .sorted()
                                    .toList());
        }
    }

    /** Writes this journal to {@code target/replays}. */
    void save(String title) {
        Path directory = Path.of(System.getProperty("basedir", "."), "target", "replays");
        try {
            Files.writeString(
                    Files.createDirectories(directory).resolve(title.replaceAll("[:, ]+", "-") + ".txt"), toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return lines.stream()
                .sorted(Comparator.comparingLong(Line::at))
                .map(line -> String.format(Locale.ROOT, "%7.1f s  %s", line.at / 1000.0, line.text))
                .collect(Collectors.joining("\n", plan + "\n", "\n"));
    }
}
