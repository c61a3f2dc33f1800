package dev.topoxy.tools.bench;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Options of a benchmark.
 *
 * @param rounds number of counted rounds, which follow the warm-up
 * @param warmUpRuns least number of runs that warm up a proxy
 * @param gigabytes payload per throughput run, in units of 10^9 bytes
 * @param workloads names of {@link Workloads}
 * @param routes ends of the names of the routes to measure; an empty text selects all
 * @param rate requests per second of the latency workloads
 * @param seconds duration of a latency or streams run
 * @param applications sizes of the scale workload
 * @param jdks home directories of the JDKs whose start time is measured
 * @param proxies commands that start additional proxies, by name; see {@link CommandProxy}
 * @param baseline another distribution of Topoxy to compare with
 * @param out output directory for reports
 */
record Options(
        int rounds,
        int warmUpRuns,
        double gigabytes,
        List<String> workloads,
        List<String> routes,
        int rate,
        int seconds,
        List<Integer> applications,
        List<Path> jdks,
        Map<String, String> proxies,
        Optional<Path> baseline,
        Path out) {

    static final String USAGE = """
        usage: scripts/run bench [OPTIONS]
          --rounds N            number of rounds after the warm-up (default: 5)
          --warm-up N           least number of runs that warm up a proxy (default: until it stops improving)
          --gb X                payload of each throughput run in 10^9 bytes (default: 1)
          --workloads A,B,...   workloads to run (default: all): %s
                                streams stands for all that start with streams-
          --routes A,B,...      routes to measure, by the ends of their names (default: all), such as HAProxy,sidecar
                                scale compares with the gateways that you name: off, baseline
          --rate N              requests per second of the latency workloads (default: 1000)
          --seconds N           duration of each latency, streams or scale run (default: 20)
          --applications N,...  sizes of the scale workload (default: 30,300)
          --jdks HOME,HOME,...  JDKs for the start workload (default: the current one)
          --proxy NAME=COMMAND  adds a proxy to the comparison; can be repeated. Placeholders in COMMAND:
                                {listen}, {port}  address and port to listen on; the next 61 ports are also free
                                {broker}          broker listener that advertises the broker's address
                                {tcp-broker}      broker listener that advertises {listen}
          --baseline DIR        adds the distribution of Topoxy in DIR to the comparison
          --out DIR             directory for latest.md and latest.csv (default: proxy-tools/target/bench)
        Existing results of other workloads are kept.
        """.formatted(String.join(", ", Workloads.names()));

    static Options parse(List<String> args, Path module) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> proxies = new LinkedHashMap<>();
        Path out = module.resolve("target/bench");
        List<String> rest = new ArrayList<>(args);
        while (!rest.isEmpty()) {
            String name = rest.remove(0);
            if (rest.isEmpty()) {
                throw new IllegalArgumentException(name + " needs a value");
            }
            String value = rest.remove(0);
            switch (name) {
                case "--proxy" -> {
                    String[] parts = value.split("=", 2);
                    if (parts.length < 2) {
                        throw new IllegalArgumentException("--proxy " + value + " is invalid: write NAME=COMMAND");
                    }
                    proxies.put(parts[0], parts[1]);
                }
                case "--out" -> out = Path.of(value).toAbsolutePath();
                case "--rounds",
                        "--warm-up",
                        "--gb",
                        "--workloads",
                        "--routes",
                        "--rate",
                        "--seconds",
                        "--applications",
                        "--jdks",
                        "--baseline" -> values.put(name, value);
                default -> throw new IllegalArgumentException("Unknown option: " + name);
            }
        }
        List<String> workloads =
                Workloads.expand(list(values.getOrDefault("--workloads", String.join(",", Workloads.names()))));
        workloads.stream()
                .filter(name -> !Workloads.names().contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalArgumentException("Unknown workload: " + name);
                });
        return new Options(
                Integer.parseInt(values.getOrDefault("--rounds", "5")),
                Integer.parseInt(values.getOrDefault("--warm-up", "0")),
                Double.parseDouble(values.getOrDefault("--gb", "1")),
                workloads,
                list(values.getOrDefault("--routes", "")),
                Integer.parseInt(values.getOrDefault("--rate", "1000")),
                Integer.parseInt(values.getOrDefault("--seconds", "20")),
                list(values.getOrDefault("--applications", "30,300")).stream()
                        .map(Integer::valueOf)
                        .sorted()
                        .toList(),
                list(values.getOrDefault("--jdks", System.getProperty("java.home"))).stream()
                        .map(Path::of)
                        .toList(),
                proxies,
                Optional.ofNullable(values.get("--baseline")).map(Path::of).map(Path::toAbsolutePath),
                out);
    }

    private static List<String> list(String text) {
        return List.of(text.split(",", -1));
    }

    /** Returns a one-line summary of the date and the options. */
    String run(LocalDate date) {
        return String.format(
                Locale.ROOT,
                "%s; %d rounds; %s GB per throughput run; %d requests/s per latency run; %d s per latency or streams"
                        + " run",
                date,
                rounds,
                BigDecimal.valueOf(gigabytes).stripTrailingZeros().toPlainString(),
                rate,
                seconds);
    }

    boolean selects(String route) {
        return routes.stream().anyMatch(route::endsWith);
    }

    long records(int recordBytes) {
        return Math.max(1, (long) (gigabytes * 1e9 / recordBytes));
    }
}
