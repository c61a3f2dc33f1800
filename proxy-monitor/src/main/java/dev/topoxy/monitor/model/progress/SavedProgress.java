package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The progress of a group that a proxy saves to survive its own restart: since when records wait, the learned normal
 * durations, and the schedule of a periodic job. It is saved for each group that has used a proxy and has offsets. The
 * component names are the stored format, so do not rename them.
 *
 * @param hasHadMembers false for consumers that assign their partitions themselves
 * @param commits false if only the group's fetches show its progress. This is saved because, after a restart, a group
 *     that has stopped committing looks like a group that never commits.
 * @param topics the number of partitions of each topic that a group of plain consumers reads
 * @param companions the {@link TopicCompanions} of the topics whose records wait, or whose consumer has ended
 * @param normalDelays the normal delay of each topic. Earlier releases wrote this map instead of {@code habits}.
 */
record SavedProgress(
        boolean hasHadMembers,
        boolean isShareGroup,
        boolean commits,
        List<WaitingRecords> waiting,
        Map<String, Integer> topics,
        Map<String, List<String>> companions,
        Map<String, Duration> normalDelays,
        List<LearnedBaseline> habits,
        Optional<Job> job) {

    /**
     * More partitions would not fit into the saved state of an application. After a restart, the brokers are asked
     * about the remaining partitions.
     */
    private static final int MAX_PARTITIONS = 500;

    /** A {@link JobSchedule} on the wall clock. */
    record Job(Instant startedAt, Instant seenAt, boolean hasFinished, List<JobSchedule.Cycle> cycles) {

        /** Returns empty for a group that has never returned after a pause. */
        static Optional<Job> of(JobSchedule schedule, ClockReading now) {
            if (schedule.cycles().isEmpty()) {
                return Optional.empty();
            }
            Instant startedAt = now.toInstant(schedule.startedAt());
            Instant seenAt = now.toInstant(schedule.seenAt());
            return Optional.of(new Job(startedAt, seenAt, schedule.hasFinished(), schedule.cycles()));
        }

        JobSchedule schedule(ClockReading now) {
            return new JobSchedule(now.toMillis(startedAt), now.toMillis(seenAt), hasFinished, cycles);
        }
    }

    SavedProgress {
        waiting = waiting.stream()
                .sorted(PartitionScoped.BY_NAME)
                .limit(MAX_PARTITIONS)
                .toList();
        topics = firstTopics(topics);
        companions = firstTopics(companions);
    }

    private static <V> Map<String, V> firstTopics(Map<String, V> byTopic) {
        TreeMap<String, V> first = new TreeMap<>(byTopic);
        while (first.size() > MAX_PARTITIONS) {
            first.pollLastEntry();
        }
        return first;
    }
}
