package dev.topoxy.monitor.model.progress;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The topics that count towards the lag of a group of plain consumers at one diagnosis. A restarted proxy depends on
 * them (see {@link TopicsBeforeStart}), so each change is saved at once.
 *
 * @param partitions the number of partitions of each topic
 * @param abandoned the topics whose consumer has ended while the group runs on
 * @param mayBeRetired the topics whose {@link TopicCompanions} are only a guess
 */
record CountedTopics(Map<String, Integer> partitions, Set<String> abandoned, Set<String> mayBeRetired) {

    static final CountedTopics NONE = new CountedTopics(Map.of(), Set.of(), Set.of());

    static CountedTopics of(List<ReadPartition> read, PartitionSelection selection) {
        CountedTopics topics = new CountedTopics(new HashMap<>(), new HashSet<>(), new HashSet<>());
        read.stream()
                .collect(Collectors.groupingBy(each -> each.name().topic()))
                .forEach((topic, ofTopic) -> {
                    ofTopic.forEach(
                            each -> topics.partitions.merge(topic, each.name().partition() + 1, Math::max));
                    if (ofTopic.get(0).mayBeRetired()) {
                        topics.mayBeRetired.add(topic);
                    } else if (selection.runsWithout(ofTopic)) {
                        topics.abandoned.add(topic);
                    }
                });
        return topics;
    }
}
