package dev.topoxy.plugin.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameSetTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 8, 16, 17})
    void a_set_behaves_like_a_linked_hash_set(int size) {
        List<String> distinct =
                IntStream.range(0, size).mapToObj(i -> "n" + (size - i)).toList();
        List<String> twice = new ArrayList<>(distinct);
        twice.addAll(distinct);
        Set<String> expected = new LinkedHashSet<>(distinct);

        for (List<String> names : List.of(distinct, twice)) {
            Set<String> set = NameSet.of(names);
            assertThat(set).isEqualTo(expected).hasSameHashCodeAs(expected).containsExactlyElementsOf(distinct);
            assertThat(set.stream().toList()).isEqualTo(distinct);
            assertThat(set.contains(null)).isFalse();
        }
    }
}
