package dev.topoxy.tools.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The results of a run, and results of other workloads from previous runs. */
final class BenchResults {

    private static final String HEADER = "workload,run,subject,round,metric,value";
    private static final Pattern ROW = Pattern.compile("([^,]*),\"([^\"]*)\",\"([^\"]*)\",(\\d+),([^,]*),([^,]*)");

    /** Median, minimum and maximum of several rounds. */
    record Spread(double median, double min, double max) {

        static Optional<Spread> of(double[] values) {
            if (values.length == 0) {
                return Optional.empty();
            }
            double[] sorted = values.clone();
            Arrays.sort(sorted);
            int half = sorted.length / 2;
            double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
            return Optional.of(new Spread(median, sorted[0], sorted[sorted.length - 1]));
        }
    }

    private final List<Sample> all = new ArrayList<>();
    private final Map<String, String> runs = new HashMap<>();
    private final String run;

    /**
     * Creates an empty set of results.
     *
     * @param run summary of the run for reports
     */
    BenchResults(String run) {
        this.run = run;
    }

    void add(Sample sample) {
        add(sample, run);
    }

    private void add(Sample sample, String itsRun) {
        all.add(sample);
        runs.put(sample.workload(), itsRun);
    }

    /** Adds the results of a previous {@link #csv}, except for workloads that are measured in this run. */
    void keep(String csv, Collection<String> measured) {
        for (String line : csv.lines().skip(1).toList()) {
            Matcher row = ROW.matcher(line);
            if (!row.matches()) {
                throw new IllegalArgumentException("Invalid row for the columns '" + HEADER + "': " + line);
            }
            if (!measured.contains(row.group(1)) && Workloads.names().contains(row.group(1))) {
                Sample sample = new Sample(
                        row.group(1),
                        row.group(3),
                        Integer.parseInt(row.group(4)),
                        BenchMetric.of(row.group(5)),
                        Double.parseDouble(row.group(6)));
                add(sample, row.group(2));
            }
        }
    }

    String csv() {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        for (Sample sample : all) {
            text.append(String.format(
                    Locale.ROOT,
                    "%s,\"%s\",\"%s\",%d,%s,%.4f%n",
                    sample.workload(),
                    run(sample.workload()),
                    sample.subject(),
                    sample.round(),
                    sample.metric().label,
                    sample.value()));
        }
        return text.toString();
    }

    /** Returns the workloads in the order of the reports. */
    List<String> workloads() {
        return Workloads.names().stream().filter(runs::containsKey).toList();
    }

    /** Returns the summary of the run that measured the workload. */
    String run(String workload) {
        return runs.getOrDefault(workload, run);
    }

    List<String> subjects(String workload) {
        return of(workload).map(Sample::subject).distinct().toList();
    }

    List<BenchMetric> metrics(String workload) {
        return of(workload).map(Sample::metric).distinct().sorted().toList();
    }

    /** Summarizes the counted rounds. */
    Optional<Spread> spread(String workload, String subject, BenchMetric metric) {
        return Spread.of(of(workload)
                .filter(sample -> sample.round() > 0 && sample.subject().equals(subject) && sample.metric() == metric)
                .mapToDouble(Sample::value)
                .toArray());
    }

    /** Summarizes the ratio between two subjects, computed for each round. */
    Optional<Spread> ratio(String workload, String subject, String other, BenchMetric metric) {
        return Spread.of(of(workload)
                .filter(sample -> sample.round() > 0 && sample.subject().equals(subject) && sample.metric() == metric)
                .flatMap(sample -> value(workload, other, metric, sample.round()).stream()
                        .filter(base -> base > 0)
                        .mapToObj(base -> sample.value() / base))
                .mapToDouble(Double::doubleValue)
                .toArray());
    }

    private OptionalDouble value(String workload, String subject, BenchMetric metric, int round) {
        return of(workload)
                .filter(sample ->
                        sample.round() == round && sample.subject().equals(subject) && sample.metric() == metric)
                .mapToDouble(Sample::value)
                .findFirst();
    }

    private Stream<Sample> of(String workload) {
        return all.stream().filter(sample -> sample.workload().equals(workload));
    }
}
