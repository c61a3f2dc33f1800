package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.LoggerFactory;

/**
 * Decides which team a group belongs to, for a viewer that reads the topics of all teams. It passes only that team's
 * records on to the store, and sends the store's writes to that team's topic.
 *
 * <p>A team claims a group as long as its topic has a record about the group:
 *
 * <ul>
 *   <li>Without a claim, the group's records are those of the shared topic.
 *   <li>With one claim, they are those of the team. What the shared topic has is from before the team moved.
 *   <li>With several claims, the group has no records, and {@link #conflicts} says so. Any other choice would let one team
 *       put its records in place of another's.
 * </ul>
 *
 * <p>Thread-safe. Only the methods that take records may block.
 */
public final class TeamClaims implements TopicSink {

    /** Enough for about a thousand groups. It keeps one team from using the memory of all. */
    private static final long MAX_BYTES_PER_TEAM = 2 << 20;

    private static final int BYTES_PER_CLAIM = 250;

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(TeamClaims.class), Duration.ofHours(1));

    /** The latest record of a key in a partition of a team's topic. */
    private record Claim(String team, String key, int partition, long offset) {

        long bytes() {
            return BYTES_PER_CLAIM + 4L * key.length();
        }
    }

    private final TeamTopics topics;
    private final ClusterIdentity cluster;
    private final HeapShare share;
    private final BiFunction<Integer, Long, Optional<TopicRecord>> lookup;
    private final TopicSink store;

    /** The claims of each group, as immutable lists that are not empty. Changed under the lock of this object. */
    private final Map<String, List<Claim>> claims = new ConcurrentHashMap<>();

    private final Map<String, Long> bytesByTeam = new HashMap<>();

    /**
     * Creates an instance without claims.
     *
     * @param lookup reads the record at a partition and offset, if it still exists
     */
    TeamClaims(
            TeamTopics topics,
            ClusterIdentity cluster,
            HeapShare share,
            BiFunction<Integer, Long, Optional<TopicRecord>> lookup,
            TopicSink store) {
        this.topics = topics;
        this.cluster = cluster;
        this.share = share;
        this.lookup = lookup;
        this.store = store;
    }

    /** Returns the team of a group: {@link TeamTopics#NO_TEAM} if none claims it, and empty if several do. */
    public Optional<String> teamOf(String groupId) {
        List<String> teams = teams(claims.getOrDefault(groupId, List.of()));
        return teams.size() > 1 ? Optional.empty() : Optional.of(teams.isEmpty() ? TeamTopics.NO_TEAM : teams.get(0));
    }

    /**
     * Returns whether to believe a team's message about a group. The shared topic counts too, because a team moves one
     * pod at a time. A new group sends messages before it has a record.
     */
    public boolean accepts(String team, String groupId) {
        return teamOf(groupId)
                .filter(owner ->
                        owner.equals(team) || owner.equals(TeamTopics.NO_TEAM) || team.equals(TeamTopics.NO_TEAM))
                .isPresent();
    }

    /** Returns a message for the operator for each group that several teams claim. */
    Map<String, String> conflicts() {
        Map<String, String> messages = new TreeMap<>();
        claims.forEach((groupId, ofGroup) -> {
            if (teams(ofGroup).size() > 1) {
                messages.put(groupId, conflict(groupId, teams(ofGroup)));
            }
        });
        return messages;
    }

    private static String conflict(String groupId, List<String> teams) {
        return "The topics of the teams " + String.join(" and ", teams) + " claim the group " + LogText.quoted(groupId)
                + ", so their records about it are not shown. Run the group in one team only, and remove it from the"
                + " others with topoxy move-groups.";
    }

    private static List<String> teams(List<Claim> ofGroup) {
        return ofGroup.stream().map(Claim::team).distinct().sorted().toList();
    }

    private Optional<String> groupOf(String key) {
        return GroupKey.of(key)
                .filter(parsed -> parsed.clusterId().map(cluster.id()::equals).orElse(true))
                .map(GroupKey::groupId);
    }

    @Override
    public ProducerRecord<String, byte[]> route(ProducerRecord<String, byte[]> record) {
        if (record.partition() != null) {
            TopicPartition target = topics.partition(record.partition());
            return new ProducerRecord<>(
                    target.topic(), target.partition(), record.key(), record.value(), record.headers());
        }
        String team = groupOf(record.key()).flatMap(this::teamOf).orElse(TeamTopics.NO_TEAM);
        return new ProducerRecord<>(topics.topicOf(team), null, record.key(), record.value(), record.headers());
    }

    @Override
    public synchronized void read(TopicRecord record) {
        String team = topics.teamOf(record.partition());
        if (!team.equals(TeamTopics.NO_TEAM)) {
            groupOf(record.key()).ifPresent(groupId -> readOfTeam(team, groupId, record));
        } else if (isOfOwner(record)) {
            store.read(record);
        }
    }

    private boolean isOfOwner(TopicRecord record) {
        Optional<String> owner = groupOf(record.key()).map(this::teamOf).orElse(Optional.of(TeamTopics.NO_TEAM));
        return owner.equals(Optional.of(topics.teamOf(record.partition())));
    }

    private void readOfTeam(String team, String groupId, TopicRecord record) {
        var claim = new Claim(team, record.key(), record.partition(), record.offset());
        List<Claim> before = claims.getOrDefault(groupId, List.of());
        Optional<Claim> replaced = before.stream()
                .filter(known -> known.partition == claim.partition && known.key.equals(claim.key))
                .findAny();
        boolean isClaim = record.value().isPresent() && !cluster.isForeign(record);
        if (replaced.filter(known -> known.offset >= claim.offset).isPresent()
                || (replaced.isEmpty() && !(isClaim && tryCharge(claim)))) {
            return;
        }
        List<Claim> after = new ArrayList<>(before);
        replaced.ifPresent(after::remove);
        if (isClaim) {
            after.add(claim);
        }
        List<String> teams = teams(after);
        boolean hasSameTeams = teams.equals(teams(before));
        // A lookup can fail, and this record is then read again. So nothing changes before that.
        List<TopicRecord> ofOwner =
                teams.size() != 1 ? List.of() : hasSameTeams || before.isEmpty() ? List.of(record) : fetch(after);

        claims.compute(groupId, (id, unused) -> after.isEmpty() ? null : List.copyOf(after));
        if (!isClaim) {
            refund(claim);
        }
        if (!hasSameTeams) {
            store.forget(groupId);
        }
        ofOwner.forEach(store::read);
        if (teams.size() > 1) {
            log.warn(groupId, "{}", conflict(groupId, teams));
        }
    }

    /** Returns the records of the last team that claims a group. The others refer to its document, so that is first. */
    private List<TopicRecord> fetch(List<Claim> ofGroup) {
        return ofGroup.stream()
                .sorted(Comparator.comparing(claim -> !RecordKey.isOfDocument(claim.key)))
                .flatMap(claim -> lookup.apply(claim.partition, claim.offset).stream())
                .toList();
    }

    private boolean tryCharge(Claim claim) {
        if (bytesByTeam.getOrDefault(claim.team, 0L) + claim.bytes() > MAX_BYTES_PER_TEAM) {
            log.warn(
                    claim.team, "Topic {} has too many groups. Not all of them are shown.", topics.topicOf(claim.team));
            return false;
        }
        if (!share.tryAcquire(claim.bytes())) {
            return false;
        }
        bytesByTeam.merge(claim.team, claim.bytes(), Long::sum);
        return true;
    }

    private void refund(Claim claim) {
        share.release(claim.bytes());
        bytesByTeam.merge(claim.team, -claim.bytes(), Long::sum);
    }

    @Override
    public synchronized void readAgain(TopicRecord record) {
        if (isOfOwner(record)) {
            store.readAgain(record);
        }
    }

    @Override
    public void readAll() {
        store.readAll();
    }

    @Override
    public boolean shouldReread() {
        return store.shouldReread();
    }

    @Override
    public synchronized void startOver() {
        clear();
        store.startOver();
    }

    /** Releases the memory. */
    synchronized void clear() {
        claims.values().forEach(ofGroup -> ofGroup.forEach(this::refund));
        claims.clear();
    }
}
