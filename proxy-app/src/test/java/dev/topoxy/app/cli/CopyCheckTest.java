package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.CopyCheck.Answer.CANNOT_TELL;
import static dev.topoxy.app.cli.CopyCheck.Answer.NO;
import static dev.topoxy.app.cli.CopyCheck.Answer.YES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.cli.CopyCheck.Answer;
import dev.topoxy.app.cli.CopyCheck.Coverage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the verdicts of {@code topoxy check-copy} on given records. */
class CopyCheckTest {

    private static final int LIMIT = 1_000;
    private static final Coverage RECENT = new Coverage(false, List.of());
    private static final Coverage ALL = new Coverage(true, List.of());

    private static final ToIntBiFunction<byte[], Integer> JAVA = BuiltInPartitioner::partitionForKey;

    /** Places a key like the partitioner {@code consistent_random}, which is the default. */
    private static int librdkafka(byte[] key, int partitions) {
        CRC32 crc = new CRC32();
        crc.update(key);
        return (int) (crc.getValue() % partitions);
    }

    private static ConsumerRecord<byte[], ByteBuffer> record(
            int partition, long offset, long timestamp, byte @Nullable [] key, int valueBytes) {
        return new ConsumerRecord<>(
                "orders",
                partition,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                key == null ? -1 : key.length,
                valueBytes,
                key,
                valueBytes < 0 ? null : ByteBuffer.allocate(valueBytes),
                new RecordHeaders(),
                Optional.empty());
    }

    private static CopyCheck check(int topicPartitions, int statePartitions) {
        return new CopyCheck(topicPartitions, OptionalInt.of(statePartitions), LIMIT);
    }

    private static CopyCheck withJavaKeys(CopyCheck check, int keys, int writtenTo) {
        for (int i = 0; i < keys; i++) {
            byte[] key = ("key-" + i).getBytes(UTF_8);
            check.add(record(JAVA.applyAsInt(key, writtenTo), i, 0, key, 1));
        }
        return check;
    }

    private static String text(CopyCheck.Result result) {
        return result.findings().stream().map(CopyCheck.Finding::text).collect(Collectors.joining("\n"));
    }

    /** Writes each key while the topic has its present size, that of the state, or either. */
    private static Answer randomCase(Random random, int keys, ToIntBiFunction<byte[], Integer> partitioner) {
        int state = 2 + random.nextInt(7);
        int topic = random.nextBoolean() ? state : 2 + random.nextInt(11);
        List<Integer> sizes = List.of(List.of(topic), List.of(state), List.of(state, topic))
                .get(topic > state ? random.nextInt(3) : 0);
        CopyCheck check = check(topic, state);
        for (int i = 0; i < keys; i++) {
            byte[] key = ("customer-" + random.nextInt()).getBytes(UTF_8);
            check.add(record(partitioner.applyAsInt(key, sizes.get(random.nextInt(sizes.size()))), i, 0, key, 1));
        }
        return check.result(RECENT).answer();
    }

    @Test
    void keys_of_the_java_producer_are_never_rejected_and_enough_of_them_pass() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            assertThat(randomCase(random, 1 + random.nextInt(12), JAVA)).isNotEqualTo(NO);
            assertThat(randomCase(random, 50, JAVA)).isEqualTo(YES);
        }
    }

    @Test
    void keys_of_librdkafka_pass_at_most_once_in_a_thousand_cases_however_few_they_are() {
        Random random = new Random(2);
        for (int keys = 1; keys <= 12; keys++) {
            List<Answer> answers = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                answers.add(randomCase(random, keys, CopyCheckTest::librdkafka));
            }
            assertThat(answers.stream().filter(YES::equals).count())
                    .as("%d keys", keys)
                    .isLessThanOrEqualTo(10);
        }
        assertThat(IntStream.range(0, 1_000).mapToObj(i -> randomCase(random, 50, CopyCheckTest::librdkafka)))
                .containsOnly(NO);
    }

    @ParameterizedTest
    @CsvSource({
        // topic, state, keys, whole history, answer
        "2, 2, 9, false, CANNOT_TELL",
        "2, 2, 10, false, YES",
        "2, 2, 1, true, YES",
        "12, 12, 2, false, CANNOT_TELL",
        "12, 12, 3, false, YES",
        // The records may be from the time when the topic had two partitions.
        "12, 2, 9, true, CANNOT_TELL",
        "12, 2, 10, false, YES",
        "1, 1, 1, false, YES",
        "3, 1, 1, false, YES",
        "1, 3, 100, true, CANNOT_TELL"
    })
    void few_keys_only_suffice_if_chance_plays_no_part(int topic, int state, int keys, boolean isAll, Answer answer) {
        CopyCheck check = withJavaKeys(check(topic, state), keys, Math.min(topic, state));

        assertThat(check.result(isAll ? ALL : RECENT).answer()).isEqualTo(answer);
    }

    @Test
    void a_repeated_key_is_no_further_evidence() {
        CopyCheck check = check(3, 3);
        IntStream.range(0, 100).forEach(i -> withJavaKeys(check, 2, 3));

        assertThat(check.result(RECENT).answer()).isEqualTo(CANNOT_TELL);
        assertThat(text(check.result(RECENT))).contains("2 distinct keys", "200 records", "only recent");
    }

    @Test
    void one_misplaced_key_is_a_no_even_if_other_partitions_are_unread() {
        CopyCheck check = withJavaKeys(check(3, 3), 100, 3);
        byte[] empty = {};
        int wrong = (JAVA.applyAsInt(empty, 3) + 1) % 3;
        check.add(record(wrong, 700, 0, empty, 1));

        CopyCheck.Result result = check.result(new Coverage(false, List.of(1)));

        assertThat(result.answer()).isEqualTo(NO);
        assertThat(text(result)).contains("offset 700 of partition " + wrong, "librdkafka", "windowed", "custom");
    }

    @Test
    void records_without_a_key_are_fine_beside_others_but_not_alone() {
        CopyCheck check = check(3, 3);
        check.add(record(2, 0, 0, null, 1));
        assertThat(check.result(ALL).answer()).isEqualTo(NO);
        assertThat(check.result(new Coverage(false, List.of(0))).answer()).isEqualTo(CANNOT_TELL);

        CopyCheck.Result mixed = withJavaKeys(check, 20, 3).result(RECENT);
        assertThat(mixed.answer()).isEqualTo(YES);
        assertThat(text(mixed)).contains("1 record without a key");
    }

    @Test
    void keys_do_not_matter_for_one_partition_or_without_the_option() {
        for (CopyCheck check : List.of(check(1, 1), new CopyCheck(3, OptionalInt.empty(), LIMIT))) {
            assertThat(check.result(ALL).answer()).as("no records").isEqualTo(CANNOT_TELL);
            check.add(record(0, 0, 0, null, -1));
            assertThat(check.result(RECENT).answer()).isEqualTo(YES);
            check.add(record(0, 1, -1, null, 1));
            assertThat(check.result(RECENT).answer()).as("no timestamp").isEqualTo(NO);
        }
    }

    @Test
    void the_size_includes_the_headers_and_the_first_bad_record_has_the_lowest_offset() {
        CopyCheck check = check(1, 1);
        check.add(record(0, 9, 0, null, 900));
        assertThat(check.result(RECENT).answer()).isEqualTo(YES);

        for (long offset : List.of(7L, 3L, 5L)) {
            var record = record(0, offset, 0, null, 900);
            record.headers().add("trace", new byte[50]);
            check.add(record);
        }
        assertThat(check.result(RECENT).answer()).isEqualTo(NO);
        assertThat(text(check.result(RECENT))).contains("3 records above max.request.size", "offset 3 of partition 0");
    }

    @Test
    void what_was_not_read_prevents_a_yes() {
        CopyCheck check = withJavaKeys(check(3, 3), 100, 3);
        assertThat(check.result(new Coverage(false, List.of(2))).answer()).isEqualTo(CANNOT_TELL);

        var own = record(1, 4, 0, null, 1);
        own.headers().add("unreadable", "a header of the application".getBytes(UTF_8));
        check.add(own);
        assertThat(check.result(ALL).answer()).isEqualTo(YES);

        var substitute = record(1, 5, 0, null, 0);
        substitute.headers().add("unreadable", "secret".getBytes(UTF_8));
        check.add(substitute);
        assertThat(check.result(ALL).answer()).isEqualTo(CANNOT_TELL);
        assertThat(text(check.result(ALL))).contains("offset 5 of partition 1").doesNotContain("secret");
    }
}
