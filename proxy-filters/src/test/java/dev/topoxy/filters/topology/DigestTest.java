package dev.topoxy.filters.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DigestTest {

    @Test
    void distinct_strings_are_counted_and_added_in_sorted_order() {
        byte[] expected = new Digest().add(3).add("B").add("a").add("ä").finish();

        assertThat(new Digest().addDistinct(List.of("ä", "a", "B", "a")).finish())
                .isEqualTo(expected);
        assertThat(new Digest().addDistinct(Set.of("ä", "a", "B")).finish()).isEqualTo(expected);
    }
}
