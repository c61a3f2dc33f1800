package dev.topoxy.monitor.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapSize;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PackedTest {

    private record Numbers(
            boolean flag,
            int small,
            long large,
            double fraction,
            float rough,
            OptionalInt count,
            OptionalLong offset,
            OptionalDouble rate) {}

    private record Times(Instant from, Instant to, Duration length, TimeUnit unit) {}

    private record Tree(
            @Nullable String name,
            Optional<Numbers> numbers,
            Set<Times> times,
            List<@Nullable Long> series,
            Map<String, Record> children) {}

    private record Forest(List<Tree> trees) {}

    private record Sorted(SortedSet<String> names) {}

    private final Random random = new Random(1);

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private long number() {
        return oneOf(List.of(Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong())) >> random.nextInt(Long.SIZE);
    }

    private Numbers numbers() {
        double fraction = oneOf(List.of(Double.NaN, -0.0, Double.NEGATIVE_INFINITY, random.nextDouble()));
        return new Numbers(
                random.nextBoolean(),
                (int) number(),
                number(),
                fraction,
                random.nextFloat(),
                oneOf(List.of(OptionalInt.empty(), OptionalInt.of((int) number()))),
                oneOf(List.of(OptionalLong.empty(), OptionalLong.of(number()))),
                oneOf(List.of(OptionalDouble.empty(), OptionalDouble.of(fraction))));
    }

    private Instant instant() {
        return oneOf(
                List.of(Instant.MIN, Instant.MAX, Instant.ofEpochMilli(number()), Instant.EPOCH.plusNanos(number())));
    }

    private Times times() {
        Duration length =
                oneOf(List.of(Duration.ofSeconds(number()), Duration.ofMillis(number()), Duration.ofNanos(number())));
        return new Times(instant(), instant(), length, oneOf(List.of(TimeUnit.values())));
    }

    private Tree tree(int depth) {
        Set<Times> times = new LinkedHashSet<>();
        List<@Nullable Long> series = new ArrayList<>();
        Map<String, Record> children = new LinkedHashMap<>();
        for (int i = random.nextInt(depth + 1); i > 0; i--) {
            times.add(times());
            series.add(random.nextBoolean() ? null : number());
            children.put("child " + random.nextInt(9), random.nextBoolean() ? tree(depth - 1) : numbers());
        }
        return new Tree(
                random.nextBoolean() ? null : "näme " + number(),
                Optional.of(numbers()).filter(Numbers::flag),
                times,
                series,
                children);
    }

    @Test
    void any_record_comes_back_equal_and_in_the_same_order() {
        for (int i = 0; i < 500; i++) {
            Tree tree = tree(4);

            assertThat(Packed.of(tree).get()).isEqualTo(tree).hasToString(tree.toString());
        }
    }

    @Test
    void a_value_of_another_type_is_kept_as_it_is() {
        Sorted sorted = new Sorted(new TreeSet<>(Set.of("b", "a")));

        assertThat(Packed.of(sorted).get().names()).isSameAs(sorted.names());
    }

    @Test
    void it_keeps_neither_the_original_nor_an_unpacked_record_in_memory() {
        List<Times> held = new ArrayList<>(List.of(times()));
        String text = held.get(0).toString();
        Packed<Times> packed = Packed.of(held.get(0));
        held.add(packed.get());
        assertThat(packed.get()).as("shared while it is in use").isSameAs(held.get(1));

        List<WeakReference<Times>> references =
                held.stream().map(WeakReference::new).toList();
        held.clear();

        await().untilAsserted(() -> {
            System.gc();
            assertThat(references).allMatch(each -> each.refersTo(null));
        });
        assertThat(packed.get()).hasToString(text);
    }

    @Test
    void it_counts_against_the_heap_with_its_unpacked_size() {
        Packed<Forest> packed =
                Packed.of(new Forest(Stream.generate(() -> tree(3)).limit(100).toList()));
        long unpacked = HeapSize.of(packed.get());

        assertThat(HeapSize.of(packed)).isBetween(unpacked * 4 / 5, unpacked * 6 / 5);
    }
}
