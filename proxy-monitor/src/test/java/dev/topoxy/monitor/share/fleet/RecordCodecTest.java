package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.monitor.observe.group.Membership;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordCodecTest {

    private static final RecordCodec CODEC = new RecordCodec(UnaryOperator.identity());

    private enum Color {
        RED,
        GREEN
    }

    private record Numbers(
            short small,
            int count,
            long offset,
            float ratio,
            double rate,
            OptionalInt some,
            OptionalLong none,
            OptionalDouble half) {}

    private record Part(String name, Color color) {
        Part {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("no name");
            }
        }
    }

    private record Whole(
            boolean flag,
            Numbers numbers,
            Instant time,
            Duration age,
            Optional<Part> main,
            List<Part> parts,
            Set<String> topics,
            Map<String, List<Long>> offsets) {}

    private static final Whole WHOLE = new Whole(
            true,
            new Numbers(
                    (short) -3,
                    7,
                    Long.MIN_VALUE,
                    0.5f,
                    1e300,
                    OptionalInt.of(1),
                    OptionalLong.empty(),
                    OptionalDouble.of(0.5)),
            Instant.parse("2026-12-17T03:00:00.123Z"),
            Duration.ofMillis(-5),
            Optional.of(new Part("größe", Color.RED)),
            List.of(new Part("a", Color.GREEN)),
            Set.of("orders", "payments"),
            Map.of("orders", List.of(1L, 2L)));

    private static <T extends Record> Optional<T> transfer(Record value, Class<T> type) throws IOException {
        return CODEC.read(input(value), type);
    }

    private static MessageInput input(@Nullable Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MessageOutput out = new MessageOutput(bytes)) {
            RecordCodec.write(value, out);
        }
        return new MessageInput(new ByteArrayInputStream(bytes.toByteArray()), 100_000);
    }

    @Test
    void a_record_arrives_as_it_was_sent() throws IOException {
        RecordCodec.check(Whole.class);
        RecordCodec.check(Membership.class);

        assertThat(transfer(WHOLE, Whole.class)).contains(WHOLE);
    }

    @Test
    void releases_can_differ_in_their_fields() throws IOException {
        record Earlier(String name) {}
        record Later(int count, String name, Optional<Instant> since, List<Part> parts) {}

        assertThat(transfer(new Later(1, "a", Optional.of(WHOLE.time()), WHOLE.parts()), Earlier.class))
                .contains(new Earlier("a"));
        assertThat(transfer(new Earlier("a"), Later.class)).contains(new Later(0, "a", Optional.empty(), List.of()));
    }

    @Test
    void an_unknown_constant_costs_only_its_element_unless_the_enum_has_one_for_that() throws IOException {
        enum More {
            RED,
            BLUE
        }
        enum Open {
            RED,
            OTHER
        }
        record Later(List<More> colors) {}
        record Strict(List<Color> colors) {}
        record Lenient(List<Open> colors) {}
        Later sent = new Later(List.of(More.BLUE, More.RED));

        assertThat(transfer(sent, Strict.class)).contains(new Strict(List.of(Color.RED)));
        assertThat(transfer(sent, Lenient.class)).contains(new Lenient(List.of(Open.OTHER, Open.RED)));
    }

    @Test
    void a_record_that_its_constructor_rejects_is_left_out() throws IOException {
        record Parts(List<Part> parts) {}
        var plain = Map.of("parts", List.of(Map.of("color", "RED"), Map.of("name", "b", "color", "RED")));

        assertThat(CODEC.read(input(plain), Parts.class)).contains(new Parts(List.of(new Part("b", Color.RED))));
    }

    @Test
    void long_strings_and_extreme_times_are_cut_off() throws IOException {
        record Extreme(String text, Instant time, Duration duration) {}

        Extreme read = transfer(
                        new Extreme("x".repeat(70_000), Instant.MAX, Duration.ofSeconds(Long.MIN_VALUE)), Extreme.class)
                .orElseThrow();

        assertThat(read.text()).hasSize(MessageInput.MAX_TEXT_LENGTH);
        assertThat(read.time()).isAfter(WHOLE.time());
        assertThat(read.duration().toNanos()).isNegative();
    }

    @Test
    void a_type_that_cannot_be_shared_is_rejected_in_advance() {
        record Unsupported(List<Map<Integer, String>> byNumber) {}

        assertThatThrownBy(() -> RecordCodec.check(Unsupported.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Map<java.lang.Integer");
    }

    @Test
    void values_cannot_be_nested_without_limit() throws IOException {
        Object nested =
                Stream.<Object>iterate("x", List::of).skip(100).findFirst().orElseThrow();

        assertThatThrownBy(input(nested)::readValue).hasMessageContaining("nested");
    }

    @Test
    void any_value_in_any_field_gives_a_record_that_can_be_sent_again_or_none() throws IOException {
        Random random = new Random(36);
        int readable = 0;
        for (int i = 0; i < 2_000; i++) {
            Optional<Whole> read = CODEC.read(input(damaged(input(WHOLE).readValue(), random)), Whole.class);
            if (read.isPresent()) {
                readable++;
                assertThat(transfer(read.get(), Whole.class)).isEqualTo(read);
            }
        }
        assertThat(readable).isBetween(200, 1_800);
    }

    private static @Nullable Object damaged(@Nullable Object plain, Random random) {
        if (random.nextInt(12) == 0) {
            List<Object> any =
                    List.of(true, Long.MAX_VALUE, -1L, Double.NaN, "", "RED", List.of(List.of(1L)), Map.of("name", 1L));
            return any.get(random.nextInt(any.size()));
        } else if (plain instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> fields = new HashMap<>();
            map.forEach((name, value) -> fields.put(name, damaged(value, random)));
            return fields;
        }
        return plain instanceof List<?> list
                ? list.stream().map(each -> damaged(each, random)).toList()
                : plain;
    }
}
