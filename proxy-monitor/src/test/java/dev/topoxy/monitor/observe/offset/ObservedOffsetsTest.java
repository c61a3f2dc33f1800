package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ObservedOffsetsTest {
    private static final Instant START = Instant.parse("2026-01-05T14:00:00Z");

    /** Few different values make ties likely. */
    private static ObservedOffsets random(Random random) {
        Supplier<Instant> time = () -> START.plusSeconds(4L * random.nextInt(4));
        LongSupplier offset = () -> random.nextInt(4) - 1;
        Supplier<ObservedPartition.Request> request =
                () -> new ObservedPartition.Request("client-" + random.nextInt(2), time.get());
        List<ObservedPartition> partitions = IntStream.range(0, 3)
                .filter(any -> random.nextBoolean())
                .mapToObj(number -> new ObservedPartition(
                        "payments",
                        number,
                        maybe(
                                random,
                                new ObservedPartition.Commit(
                                        offset.getAsLong(), offset.getAsLong(), time.get(), time.get())),
                        maybe(random, request.get()),
                        maybe(random, time.get()),
                        maybe(random, request.get()),
                        maybe(
                                random,
                                new ObservedPartition.Fetch(
                                        "client",
                                        offset.getAsLong(),
                                        time.get(),
                                        offset.getAsLong(),
                                        new ObservedPartition.Seek(
                                                offset.getAsLong(), time.get(), random.nextBoolean()),
                                        offset.getAsLong(),
                                        1,
                                        false,
                                        offset.getAsLong())),
                        maybe(
                                random,
                                new ObservedPartition.Log(
                                        random.nextBoolean()
                                                ? OptionalLong.empty()
                                                : OptionalLong.of(random.nextInt(2)),
                                        OptionalLong.empty(),
                                        1 + random.nextInt(3),
                                        time.get(),
                                        maybe(random, time.get()))),
                        maybe(random, new ObservedPartition.Loss(0, offset.getAsLong(), time.get())),
                        maybe(
                                random,
                                new ObservedPartition.Transaction(offset.getAsLong(), maybe(random, "importer")))))
                .toList();
        return new ObservedOffsets(
                random.nextLong(),
                partitions,
                List.of(new ObservedOffsets.Output("totals", 0, random.nextInt(3))),
                List.of(new RecentReads(
                        "payments",
                        random.nextInt(2),
                        new RecentReads.Point(offset.getAsLong(), time.get()),
                        maybe(random, time.get()),
                        List.of(new RecentReads.Beginning(
                                random.nextLong(), offset.getAsLong(), time.get(), -1, RecentReads.Point.NONE)))),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextBoolean(),
                maybe(random, new ObservedOffsets.Members(random.nextBoolean(), time.get())),
                random.nextBoolean(),
                maybe(random, "reason " + random.nextInt(3)));
    }

    private static <T> Optional<T> maybe(Random random, T value) {
        return random.nextInt(4) == 0 ? Optional.empty() : Optional.of(value);
    }

    @Test
    void a_merge_depends_neither_on_the_order_of_the_proxies_nor_on_repeats() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<ObservedOffsets> parts = Stream.generate(() -> random(random))
                    .limit(1 + random.nextInt(4))
                    .toList();
            List<ObservedOffsets> shuffled = new ArrayList<>(parts);
            shuffled.add(parts.get(random.nextInt(parts.size())));
            Collections.shuffle(shuffled, random);
            assertThat(ObservedOffsets.merge(shuffled)).as("seed %d", seed).isEqualTo(ObservedOffsets.merge(parts));
        }
    }
}
