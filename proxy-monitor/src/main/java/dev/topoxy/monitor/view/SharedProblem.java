package dev.topoxy.monitor.view;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.round.Verdict;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A problem of the brokers or of Topoxy, such as a broker that is down, which several applications have as their most
 * important problem. The problem can then be shown once for all these applications.
 *
 * @param since the earliest start of the problem in any of the applications
 * @param applications the names of the applications, sorted
 */
public record SharedProblem(Problem.Kind kind, String title, Instant since, List<String> applications) {

    /** Returns the shared problems in these diagnosis results. */
    public static List<SharedProblem> in(List<Verdict> verdicts) {
        SortedMap<String, Problem> leading = new TreeMap<>();
        verdicts.forEach(
                each -> each.problems().stream().findFirst().ifPresent(first -> leading.put(each.name(), first)));
        return among(leading);
    }

    /**
     * Returns the shared problems, most urgent first, given the most important problem of each application. Problems
     * are grouped by title, because the title names the brokers concerned.
     */
    static List<SharedProblem> among(SortedMap<String, Problem> leading) {
        var byTitle = leading.entrySet().stream()
                .filter(entry -> entry.getValue().kind().isExternal())
                .collect(Collectors.groupingBy(entry -> entry.getValue().title()));
        return byTitle.values().stream()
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
        List<String> applications = alike.stream().map(Map.Entry::getKey).toList();
        return new SharedProblem(first.kind(), first.title(), first.since(), applications);
    }
}
