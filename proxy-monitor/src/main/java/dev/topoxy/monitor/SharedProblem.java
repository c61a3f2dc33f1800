package dev.topoxy.monitor;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A problem of the brokers or of Topoxy, such as a broker that is down, that is the most important problem of several
 * applications. It can thus be shown once for all of them.
 *
 * @param since when it began in the first of them
 * @param applications sorted
 */
public record SharedProblem(Problem.Kind kind, String title, Instant since, List<String> applications) {

    public SharedProblem {
        applications = List.copyOf(applications);
    }

    /** Returns the problems that lead in several of these verdicts. */
    public static List<SharedProblem> in(List<Verdict> verdicts) {
        SortedMap<String, Problem> leading = new TreeMap<>();
        verdicts.forEach(
                each -> each.problems().stream().findFirst().ifPresent(first -> leading.put(each.name(), first)));
        return among(leading);
    }

    /** Returns what the leading problems of applications have in common, most urgent first. The title names the brokers. */
    static List<SharedProblem> among(SortedMap<String, Problem> leading) {
        return leading.entrySet().stream()
                .filter(entry -> entry.getValue().kind().isExternal())
                .collect(Collectors.groupingBy(entry -> entry.getValue().title()))
                .values()
                .stream()
                .filter(alike -> alike.size() > 1)
                .map(SharedProblem::of)
                .sorted(Comparator.comparing(SharedProblem::kind).thenComparing(SharedProblem::title))
                .toList();
    }

    private static SharedProblem of(List<Map.Entry<String, Problem>> alike) {
        Problem first = alike.stream()
                .map(Map.Entry::getValue)
                .min(Comparator.comparing(Problem::since))
                .orElseThrow();
        return new SharedProblem(
                first.kind(),
                first.title(),
                first.since(),
                alike.stream().map(Map.Entry::getKey).toList());
    }
}
