package dev.topoxy.filters.topology;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Represents the regular expression of a source that subscribes to a pattern. A topology description has no field for
 * it. So a pattern from a file is listed among the topics of its source, between slashes: {@code (topics: orders-.*)}
 * becomes the topic {@code /orders-.*}{@code /}. No real topic has such a name. Clients push such a source without any
 * topic, so its pattern is unknown.
 *
 * <p>A comparison of topologies treats a pattern as a name, and never evaluates it. Patterns are only evaluated if they
 * come from the user's own files, or from descriptions that someone with the right to do so has published.
 */
public final class TopicPatterns {

    private static final String MARK = "/";

    /** Ends a search that backtracks too much. Real patterns read each character of a name a few times. */
    private static final int MAX_READS = 100_000;

    private TopicPatterns() {}

    /** Returns the name that stands for a regular expression among the topics of a source. */
    public static String asTopic(String regex) {
        return MARK + regex + MARK;
    }

    /** Returns the regular expression that a name stands for, or empty if it is the name of a topic. */
    public static Optional<String> regexOf(String topic) {
        return topic.length() >= 2 && topic.startsWith(MARK) && topic.endsWith(MARK)
                ? Optional.of(topic.substring(1, topic.length() - 1))
                : Optional.empty();
    }

    /**
     * Returns a description in which each source with a pattern also lists the inputs of another version that the
     * pattern matches. Call it before a comparison, so that a list that is replaced by a pattern is no loss. An invalid
     * pattern matches nothing. Never pass a description from a client as the first argument.
     */
    public static StreamsGroupTopologyDescription withMatches(
            StreamsGroupTopologyDescription description, StreamsGroupTopologyDescription other) {
        List<String> inputs = InternalTopics.of(other).excludeFrom(TopologyNames.sourceTopics(other.subtopologies()));
        List<Subtopology> subtopologies = description.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.id(),
                        each.nodes().stream()
                                .map(node -> withMatches(node, inputs))
                                .toList()))
                .toList();
        return new StreamsGroupTopologyDescription(subtopologies, description.globalStores());
    }

    private static Node withMatches(Node node, List<String> inputs) {
        if (!(node instanceof Source source)) {
            return node;
        }
        Set<String> topics = new TreeSet<>(source.topics());
        source.topics().stream()
                .flatMap(name -> inputs.stream().filter(input -> regexOf(input).isEmpty() && matches(name, input)))
                .forEach(topics::add);
        return new Source(source.name(), topics, source.successors());
    }

    /** Returns whether a name stands for a pattern that matches the topic. */
    static boolean matches(String name, String topic) {
        try {
            return regexOf(name)
                    .filter(regex -> Pattern.matches(regex, new LimitedReads(topic)))
                    .isPresent();
        } catch (PatternSyntaxException | TooManyReadsException | StackOverflowError e) {
            return false;
        }
    }

    private static final class TooManyReadsException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Text that fails when it is read too often, because a matcher has no timeout. */
    private static final class LimitedReads implements CharSequence {

        private final String text;
        private int reads;

        LimitedReads(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw new TooManyReadsException();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
