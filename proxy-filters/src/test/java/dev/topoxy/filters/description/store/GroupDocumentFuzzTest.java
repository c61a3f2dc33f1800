package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;

/** Reads random bytes as a stored document. Whatever can be read in full must have the same summary when read as one. */
class GroupDocumentFuzzTest {

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void random_bytes_are_read_or_reported_as_damaged(byte[] bytes) throws DamagedDocumentException {
        Optional<GroupSummary> summary = summary(bytes);
        Optional<GroupDocument> document = document(bytes);
        if (document.isPresent()) {
            GroupDocument read = document.get();
            assertThat(summary).contains(read.summary());
            assertThat(GroupDocumentJson.read(GroupDocumentJson.write(read))).contains(read);
            assertThat(GroupFileName.isValid(GroupFileName.of(read.groupId()))).isTrue();
            assertThat(GroupDocumentJson.readSummary(GroupDocumentJson.write(read)))
                    .contains(read.summary());
        }
        summary.ifPresent(read -> assertThat(GroupFileName.isValid(GroupFileName.of(read.groupId())))
                .isTrue());
    }

    private static Optional<GroupSummary> summary(byte[] bytes) {
        try {
            return GroupDocumentJson.readSummary(bytes);
        } catch (DamagedDocumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<GroupDocument> document(byte[] bytes) {
        try {
            return GroupDocumentJson.read(bytes);
        } catch (DamagedDocumentException e) {
            return Optional.empty();
        }
    }
}
