package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.topic.TopicDirectory.Links;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineageTest {

    private static final List<String> NAMES =
            IntStream.range(0, 100).mapToObj(String::valueOf).toList();

    private final List<String> requested = new ArrayList<>();
    private final Lineage lineage = new Lineage(this::chain);

    /** Returns the applications {@code 0} to {@code 99}, each of which reads the output of the previous one. */
    private List<Links> chain(Predicate<Links> fits) {
        requested.addAll(NAMES);
        return NAMES.stream()
                .map(name -> new Links(
                        name, false, List.of("topic-" + name), List.of("topic-" + (Integer.parseInt(name) + 1))))
                .filter(fits)
                .toList();
    }

    @Test
    void the_nearest_readers_are_affected_first() {
        assertThat(lineage.affectedBy("7")).hasSize(20).startsWith("8", "9", "10");
        assertThat(lineage.affectedBy("97")).containsExactly("98", "99");
    }

    @Test
    void an_outage_of_all_applications_needs_the_topics_of_each_of_them_once() {
        assertThat(requested).isEmpty();
        for (String name : NAMES) {
            int readers = 99 - Integer.parseInt(name);
            assertThat(lineage.affectedBy(name)).hasSize(Math.min(20, readers));
        }
        assertThat(requested).isEqualTo(NAMES);
    }
}
