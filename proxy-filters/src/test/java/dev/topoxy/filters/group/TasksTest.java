package dev.topoxy.filters.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TasksTest {
    @Test
    void ids_are_ordered_by_the_values_of_subtopology_and_partition() {
        List<String> ids = List.of("invalid", "0_2", "0_9", "0_10", "1_0", "9_100", "10_1", "11_0");

        for (String a : ids) {
            for (String b : ids) {
                assertThat(Integer.signum(Tasks.BY_ID.compare(a, b)))
                        .as("%s and %s", a, b)
                        .isEqualTo(Integer.compare(ids.indexOf(a), ids.indexOf(b)));
            }
        }
    }
}
