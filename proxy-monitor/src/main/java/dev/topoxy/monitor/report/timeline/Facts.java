package dev.topoxy.monitor.report.timeline;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells a change of a problem's cause or subject from a figure that ticks. The facts of a problem are its title without
 * the figures, its topic and partition, and each sentence of its text that has no figure.
 *
 * <p>For example, "900 records wait. Nearly all are at shop-1." has the same facts as "40 records wait. Nearly all are at
 * shop-1.", and other facts than "900 records wait. Nearly all are at shop-2."
 *
 * <p>Facts are only compared, so they are kept as hash codes. Those of strings are the same in every process.
 */
final class Facts {

    /** A number that is neither part of a name nor an id, with its unit or noun, such as "3 min" or "1,200 records". */
    private static final Pattern FIGURE = Pattern.compile(
            "(?i)(?<![^\\s(])(?<!broker |partition |version )\\d[\\d,]*+(?:\\.\\d++)?+(?=[\\s%.)]*+(?<=\\s)|[%.)]*+$)(?: \\w++)?");

    /** These verbs change with a figure, as in "1 task is restoring" and "2 tasks are restoring". */
    private static final Pattern VERB = Pattern.compile(" (?:is|are|has|have)(?= )");

    /** The threads of an instance take turns at being the busiest. */
    private static final Pattern THREAD = Pattern.compile("StreamThread-\\d+");

    private static final Pattern SENTENCE_END = Pattern.compile("(?<=[.:]) ");

    private Facts() {}

    static List<Integer> of(Problem problem) {
        // The number of lost or repeated records does not tick: it only grows with a further loss.
        String title = problem.kind().leavesHarm() ? problem.title() : withoutFigures(problem.timelessTitle());
        // That the cause has dropped out of sight is no change of the cause.
        List<String> admissions = problem.cause().filter(cause -> !cause.isKnown()).stream()
                .flatMap(cause -> statements(cause.text().whole()))
                .toList();
        return of(Stream.of(
                        Stream.of(title),
                        problem.topic().stream(),
                        problem.partition().stream().mapToObj(partition -> "partition " + partition),
                        statements(problem.text()).filter(each -> !admissions.contains(each)))
                .flatMap(facts -> facts));
    }

    static List<Integer> of(Stream<String> facts) {
        return facts.map(String::hashCode).distinct().sorted().toList();
    }

    private static String withoutFigures(String title) {
        return VERB.matcher(FIGURE.matcher(title).replaceAll("")).replaceAll("").replaceAll(" +", " ");
    }

    private static Stream<String> statements(String text) {
        return SENTENCE_END
                .splitAsStream(text)
                .filter(sentence ->
                        sentence.endsWith(".") && !FIGURE.matcher(sentence).find())
                .map(sentence -> THREAD.matcher(sentence).replaceAll(""));
    }
}
