package dev.topoxy.filters.description.store.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics of one kind that a {@code kafka} description store reads. That is one topic, unless the store belongs to a
 * viewer of all teams. Such a store reads the shared topic, and also each topic whose name is that of the shared one
 * followed by {@code .team.} and a team's name.
 *
 * <p>This class numbers the partitions of all these topics, so that the rest of the store can treat them as those of one
 * topic. The partitions of the store's own topic keep their numbers. Thread-safe.
 */
public final class TeamTopics {

    /** The value of the setting {@code team} for a viewer of all teams. */
    public static final String ALL = "*";

    /** Stands for the store's own topic in place of a team's name. */
    public static final String NO_TEAM = "";

    /** The name of a team. That of a Kubernetes namespace fits. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

    private static final String SEPARATOR = ".team.";

    /** The number of the first partition of another topic. No topic has so many partitions. */
    private static final int FIRST_NUMBER = 1 << 24;

    private final String shared;
    private final String team;
    private final List<TopicPartition> numbered = new ArrayList<>();
    private final Map<TopicPartition, Integer> numbers = new HashMap<>();

    private volatile Set<String> readable = Set.of();

    /**
     * Creates the topics of a store.
     *
     * @param team the name of the store's team, {@link #NO_TEAM} or {@link #ALL}
     */
    TeamTopics(String shared, String team) {
        this.shared = shared;
        this.team = team;
    }

    /** Returns the topic that the store creates. */
    String own() {
        return isOfOneTeam() ? prefix() + team : shared;
    }

    public boolean isOfOneTeam() {
        return !team.equals(NO_TEAM) && !readsAll();
    }

    public boolean readsAll() {
        return team.equals(ALL);
    }

    /** Returns how the names of all teams' topics start. */
    String prefix() {
        return shared + SEPARATOR;
    }

    boolean isTeamTopic(String topic) {
        return topic.startsWith(prefix())
                && NAME.matcher(topic.substring(prefix().length())).matches();
    }

    /** Returns the topic of a team, or the store's own topic for {@link #NO_TEAM}. */
    public String topicOf(String otherTeam) {
        return otherTeam.equals(NO_TEAM) ? own() : prefix() + otherTeam;
    }

    /** Returns the team of a partition by its number, or {@link #NO_TEAM} if it is one of the store's own topic. */
    public String teamOf(int number) {
        return number < FIRST_NUMBER ? NO_TEAM : partition(number).topic().substring(prefix().length());
    }

    /** Returns whether a team's topic could be read when it was last looked for. */
    public boolean isReadable(String topic) {
        return readable.contains(topic);
    }

    void setReadable(Set<String> topics) {
        readable = Set.copyOf(topics);
    }

    /** Converts a record that was read from any of the topics. Its partition gets the number. */
    public TopicRecord record(ConsumerRecord<String, byte[]> record) {
        return TopicRecord.of(record).inPartition(number(new TopicPartition(record.topic(), record.partition())));
    }

    synchronized int number(TopicPartition partition) {
        if (!readsAll() || partition.topic().equals(shared)) {
            return partition.partition();
        }
        return numbers.computeIfAbsent(partition, added -> {
            numbered.add(added);
            return FIRST_NUMBER + numbered.size() - 1;
        });
    }

    synchronized TopicPartition partition(int number) {
        return number < FIRST_NUMBER ? new TopicPartition(own(), number) : numbered.get(number - FIRST_NUMBER);
    }
}
