package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A change of the code that sends an input's records through a topic with the input's present number of partitions.
 * Behind that topic, each key keeps its task and each internal topic its size, however the input grows.
 *
 * <p>No detour changes the name of a store or an internal topic. It may be deployed without a review, and
 * nothing would then catch a name that the user has failed to keep.
 */
sealed interface Detour {

    Pattern GENERATED_NAME = Pattern.compile("[A-Z]-\\d{10}");

    /** Returns what must be done before the deployment. */
    Optional<Step> preparation();

    Step deployment();

    /** Returns a sentence that says what the review of {@code allow-safe} makes of the deployment. */
    String review();

    /** Returns the detour that needs the least from the user. */
    static Detour of(InputGrowth growth, Subtopology reader, GrowingTopic input) {
        DescribedTopology topology = growth.topology();
        // A repartition drops records without a key, which only state never needs. It renumbers subtopologies, whose
        // stores must then be restored. With the streams protocol, its size also applies to other repartition topics.
        boolean canRepartition = reader.plainStreams().contains(input.name())
                && reader.statefulSources().contains(input.name())
                && !hasGeneratedNames(topology)
                && topology.repartitionTopics().isEmpty()
                && topology.topics().stream().allMatch(topic -> growth.partitionsOf(topic) > 0);
        return canRepartition
                ? new Repartition(input.name(), input.partitions())
                : OwnTopic.of(topology.applicationId(), reader, input);
    }

    /** Returns whether a new operator may rename a store or a repartition topic. */
    static boolean hasGeneratedNames(DescribedTopology topology) {
        return topology.topics().stream().anyMatch(GENERATED_NAME.asPredicate());
    }

    /** A {@code repartition()} directly after the source. */
    record Repartition(String input, int size) implements Detour {

        @Override
        public Optional<Step> preparation() {
            return Optional.empty();
        }

        @Override
        public Step deployment() {
            String change =
                    "Repartition the records directly after the source, with its serdes, so that each key keeps its task.";
            String code = """
                    builder.stream("%s")
                        .repartition(Repartitioned.<K, V>as("%1$s-by-key").withNumberOfPartitions(%s))
                    """.formatted(input, size);
            return Step.of(Kind.DEPLOY, Status.NOT_YET, change)
                    .withCode(code.lines().toList());
        }

        @Override
        public String review() {
            return "`allow-safe` rejects it, because it cannot see that each key keeps its task.";
        }
    }

    /**
     * A copy to a topic that the user creates. It comes last in the code, so it shifts no generated name or number.
     *
     * @param tableStore present if the input is a table whose store has a generated name, which contains that of the topic
     */
    record OwnTopic(String input, String copy, int size, Optional<String> tableStore) implements Detour {

        /** Leaves room for the suffix in the 249 characters of a topic's name. */
        private static final int MAX_PART = 120;

        static OwnTopic of(String application, Subtopology reader, GrowingTopic input) {
            List<String> parts = Stream.of(application.replaceAll("[^\\w.-]", "-"), input.name())
                    .map(part -> part.substring(0, Math.min(part.length(), MAX_PART)))
                    .toList();
            Pattern storeOfTable = Pattern.compile(Pattern.quote(input.name()) + "-STATE-STORE-\\d{10}");
            return new OwnTopic(
                    input.name(),
                    String.join("-", parts) + "-by-key",
                    input.partitions(),
                    reader.stores().stream()
                            .filter(storeOfTable.asMatchPredicate())
                            .findAny());
        }

        @Override
        public Optional<Step> preparation() {
            String creation = "Create " + copy + ", with the retention and the timestamp type of " + input
                    + ". Let the application read and write it.";
            return Optional.of(
                    Step.of(Kind.CREATE_TOPIC, Status.NOT_YET, creation).withCommand(StepCommands.create(copy, size)));
        }

        @Override
        public Step deployment() {
            String change = "Read " + copy + " wherever the code reads " + input + ", so that each key keeps its task."
                    + (tableStore.isEmpty() ? "" : " Give the table's store its present name, as below.")
                    + " Add the copy below as the last part of the topology. Anywhere else, it shifts generated names, and"
                    + " state is lost.";
            return Step.of(Kind.DEPLOY, Status.NOT_YET, change)
                    .withCode(code().lines().toList());
        }

        @Override
        public String review() {
            return "If you use `allow-safe`, keep that: it admits this change, and catches a shifted name.";
        }

        private String code() {
            String table = """
                    KTable<K, V> table = builder.table("%s", Materialized.as("%s"));
                    table.toStream(); // uses up the number that the store's name no longer takes
                    ...
                    """;
            String copying = """
                    builder.stream("%s", Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())
                            .withTimestampExtractor(new FailOnInvalidTimestamp()))
                        .to("%s", Produced.with(Serdes.ByteArray(), Serdes.ByteArray()));
                    """;
            return tableStore.map(store -> table.formatted(copy, store)).orElse("") + copying.formatted(input, copy);
        }
    }
}
