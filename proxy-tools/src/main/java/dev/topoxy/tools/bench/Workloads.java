package dev.topoxy.tools.bench;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/** All workloads by name. */
final class Workloads {

    /** Measures the start time instead of a route; see {@link StartMeasurement}. */
    static final String START = "start";

    /** Measures the time to the diagnosis of incidents; see {@link DiagnosisMeasurement}. */
    static final String DIAGNOSIS = "diagnosis";

    /** Measures a sidecar among the records of other teams; see {@link CompanyMeasurement}. */
    static final String COMPANY = "company";

    /** Measures gateways with many working applications; see {@link ScaleMeasurement}. */
    static final String SCALE = "scale";

    /** Measures many clients that connect at once with SCRAM; see {@link CrowdMeasurement}. */
    static final String CROWD = "crowd";

    /** Stands for all of {@link #STREAMS_WORKLOADS}. */
    static final String STREAMS = "streams";

    private static final int KIB = 1024;
    private static final int PARTITIONS = 4;
    private static final int MANY = 500;

    private static final List<Workload> ALL = List.of(
            new ConsumeWorkload("consume-100b", 100, PARTITIONS, 0, false),
            new ConsumeWorkload("consume-1k", KIB, PARTITIONS, 0, false),
            new ConsumeWorkload("consume-1k-cold", KIB, PARTITIONS, 0, false),
            new ConsumeWorkload("consume-100k", 100 * KIB, PARTITIONS, 0, false),
            new ConsumeWorkload("consume-1k-500-partitions", KIB, MANY, 0, false),
            new ConsumeWorkload("consume-1k-100-idle", KIB, PARTITIONS, 100, false),
            new ConsumeWorkload("consume-1k-1000-idle", KIB, PARTITIONS, 1000, false),
            new ConsumeWorkload("consume-1k-tls", KIB, PARTITIONS, 0, true),
            new ProduceWorkload("produce-100b", 100, PARTITIONS, false),
            new ProduceWorkload("produce-1k", KIB, PARTITIONS, false),
            new ProduceWorkload("produce-1k-cold", KIB, PARTITIONS, false),
            new ProduceWorkload("produce-100k", 100 * KIB, PARTITIONS, false),
            new ProduceWorkload("produce-1k-500-partitions", KIB, MANY, false),
            new ProduceWorkload("produce-1k-tls", KIB, PARTITIONS, true),
            new LatencyWorkload("latency-metadata", RequestKind.METADATA, 4),
            new LatencyWorkload("latency-produce-1k", RequestKind.PRODUCE_1K, 4),
            new LatencyWorkload("latency-produce-1k-100-connections", RequestKind.PRODUCE_1K, 100));

    /** In the order of their runs. The backlog is last, so that it does not affect the memory of the others. */
    private static final List<StreamsWorkload> STREAMS_WORKLOADS = List.of(
            new StreamsWorkload("streams-1k", false, OptionalInt.of(StreamsWorkload.LOW_RATE)),
            new StreamsWorkload("streams-20k", false, OptionalInt.of(StreamsWorkload.HIGH_RATE)),
            new StreamsWorkload("streams-throughput", false, OptionalInt.empty()),
            new StreamsWorkload("streams-1k-eos", true, OptionalInt.of(StreamsWorkload.LOW_RATE)),
            new StreamsWorkload("streams-20k-eos", true, OptionalInt.of(StreamsWorkload.HIGH_RATE)));

    private Workloads() {}

    static List<String> names() {
        return Stream.of(
                        STREAMS_WORKLOADS.stream().map(StreamsWorkload::name),
                        ALL.stream().map(Workload::name),
                        Stream.of(START, DIAGNOSIS, COMPANY, SCALE, CROWD))
                .flatMap(Function.identity())
                .toList();
    }

    static List<Workload> named(List<String> names) {
        return ALL.stream().filter(each -> names.contains(each.name())).toList();
    }

    static List<StreamsWorkload> streams(List<String> names) {
        return STREAMS_WORKLOADS.stream()
                .filter(each -> names.contains(each.name()))
                .toList();
    }

    /** Replaces {@link #STREAMS} by the names that it stands for. */
    static List<String> expand(List<String> names) {
        return names.stream()
                .flatMap(name ->
                        name.equals(STREAMS) ? STREAMS_WORKLOADS.stream().map(StreamsWorkload::name) : Stream.of(name))
                .toList();
    }
}
