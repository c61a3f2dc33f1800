package dev.topoxy.monitor.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * No entry of a timeline names a topic, an instance or a version from before it existed. An instance exists from its
 * first request. A topic exists once the brokers have it, or a client has asked for it: a problem may name a missing
 * topic. Times are in milliseconds.
 */
final class NamesOfTheirTimeLaw {

    /** The time of a problem is rounded down to seconds, and the brokers' state is recorded a little late. */
    private static final long MARGIN = 3_000;

    private static final Pattern NAME = Pattern.compile("\\w+([-.]\\w+)+|\\b\\p{XDigit}{8}\\b");
    private static final Pattern VERSION = Pattern.compile("(?i)\\bversion (\\d+)\\b");

    private final Recording recording;
    private final Map<String, Long> firstRequests = new HashMap<>();
    private final Map<String, Long> createdTopics = new HashMap<>();
    private final Set<ShownEntry> checked = new HashSet<>();
    private final Map<ShownEntry, String> early = new LinkedHashMap<>();

    NamesOfTheirTimeLaw(Recording recording) {
        this.recording = recording;
        Set<Integer> connections = new HashSet<>();
        requests()
                .filter(request -> connections.add(request.connection()))
                .forEach(request -> firstRequests.putIfAbsent(
                        Objects.toString(request.header().clientId(), ""), request.at()));
        recording
                .truths()
                .forEach(truth ->
                        truth.topics().keySet().forEach(topic -> createdTopics.putIfAbsent(topic, truth.at())));
    }

    private Stream<WireEvent.Request> requests() {
        return recording.events().stream()
                .filter(WireEvent.Request.class::isInstance)
                .map(WireEvent.Request.class::cast);
    }

    void check(Shown shown, List<ShownEntry> entries) {
        for (ShownEntry entry : entries.stream().filter(checked::add).toList()) {
            long latest = millis(entry.time()) + MARGIN;
            NAME.matcher(entry.words())
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> isLaterInstance(name, latest) || isLaterTopic(name, latest))
                    .forEach(name -> early.putIfAbsent(entry, name));
            VERSION.matcher(entry.words())
                    .results()
                    .filter(name -> isLaterVersion(Integer.parseInt(name.group(1)), latest, shown.proxy()))
                    .forEach(name -> early.putIfAbsent(entry, name.group()));
        }
    }

    /** The name of an instance, or the start of its process id, is part of its clients' ids. */
    private boolean isLaterInstance(String name, long time) {
        Optional<Long> first = firstRequests.entrySet().stream()
                .filter(client -> client.getKey().contains(name))
                .map(Map.Entry::getValue)
                .min(Long::compare);
        return first.isPresent() && first.get() > time && !wasMentionedBy(name, time);
    }

    private boolean isLaterTopic(String name, long time) {
        return createdTopics.getOrDefault(name, Long.MIN_VALUE) > time && !wasMentionedBy(name, time);
    }

    private boolean wasMentionedBy(String name, long time) {
        return requests()
                .takeWhile(request -> request.at() <= time)
                .anyMatch(
                        request -> ISO_8859_1.decode(request.bytes()).toString().contains(name));
    }

    private boolean isLaterVersion(int number, long time, ReplayedProxy proxy) {
        return proxy.applications()
                .groups()
                .current(recording.name())
                .filter(version -> version.number() == number && millis(version.firstStoredAt()) > time)
                .isPresent();
    }

    private long millis(Instant time) {
        return Duration.between(recording.start(), time).toMillis();
    }

    void assertHolds(Plan plan) {
        assertThat(early)
                .as("entries with a name from a later time in %s", plan)
                .isEmpty();
    }
}
