package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The topic to which a {@link ByteCopy} writes. All records of the input pass through it, so it must be as durable as the
 * input, accept the same records at any later time, and keep their timestamps.
 */
final class CopyTopic {

    /** The default of a producer's {@code max.request.size}. */
    static final int DEFAULT_REQUEST_SIZE = 1024 * 1024;

    /** The default of {@code max.message.bytes}. */
    private static final int DEFAULT_BATCH_SIZE = DEFAULT_REQUEST_SIZE + 12;

    /** A producer checks an estimate of a record's size, which is a few bytes too high. */
    private static final int ESTIMATE_MARGIN = 1024;

    /** Leaves room for the suffix in the 249 characters of a topic's name. */
    private static final int MAX_PART = 120;

    /** Brokers have the first two from 3.6 on, and the last up to 3.9. */
    private static final List<String> TIMESTAMP_LIMITS = List.of(
            TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
            TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG,
            "message.timestamp.difference.max.ms");

    /**
     * A setting that the topic needs.
     *
     * @param isInherited whether a new topic gets the value from the brokers' defaults. Managed services reject some
     *     settings even with their default value, so the command leaves these out.
     */
    private record Setting(String name, String value, Predicate<String> isEnough, boolean isInherited) {

        static Setting exactly(String name, String value) {
            return new Setting(name, value, value::equals, false);
        }

        /** Returns the setting with a limit that follows from the input's, if the brokers show that. */
        static Optional<Setting> limit(Config input, String name, LongUnaryOperator needed) {
            return shown(input, name).map(entry -> {
                long least = needed.applyAsLong(Long.parseLong(entry.value()));
                return of(entry, String.valueOf(least), value -> amount(Long.parseLong(value)) >= amount(least));
            });
        }

        static Setting of(ConfigEntry ofInput, String value, Predicate<String> isEnough) {
            boolean isDefault = ofInput.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
            return new Setting(ofInput.name(), value, isEnough, isDefault && value.equals(ofInput.value()));
        }

        /** A negative retention is unlimited. */
        private static long amount(long limit) {
            return limit < 0 ? Long.MAX_VALUE : limit;
        }

        boolean isLackingIn(Config topic) {
            return shown(topic, name)
                    .map(ConfigEntry::value)
                    .filter(isEnough.negate())
                    .isPresent();
        }

        String assignment() {
            return name + "=" + value;
        }
    }

    private final TopicUser user;
    private final GrowingTopic input;
    private final BrokerFacts facts;
    private final String name;
    private final int partitions;

    CopyTopic(TopicUser user, GrowingTopic input, BrokerFacts facts, int partitions) {
        this.user = user;
        this.input = input;
        this.facts = facts;
        this.name = nameFor(user.name(), input.name());
        this.partitions = partitions;
    }

    /** The name starts like those of the application's internal topics, so that an ACL for their prefix covers it. */
    static String nameFor(String application, String input) {
        return Stream.of(application.replaceAll("[^\\w.-]", "-"), input, "by-key")
                .map(part -> part.substring(0, Math.min(part.length(), MAX_PART)))
                .collect(Collectors.joining("-"));
    }

    String name() {
        return name;
    }

    int partitions() {
        return partitions;
    }

    /** Returns the {@code max.request.size} with which the application can write each batch that the input accepts. */
    int requestSize() {
        long limit = Optional.ofNullable(facts.configs().get(input.name()))
                .flatMap(config -> shown(config, TopicConfig.MAX_MESSAGE_BYTES_CONFIG))
                .map(entry -> Long.parseLong(entry.value()))
                .orElse(0L);
        return limit > DEFAULT_BATCH_SIZE
                ? (int) Math.min(limit + ESTIMATE_MARGIN, Integer.MAX_VALUE)
                : DEFAULT_REQUEST_SIZE;
    }

    /** Returns the requirement that the topic exists and is right. */
    Requirement requirement() {
        Config config = facts.configs().get(input.name());
        Integer replicas = facts.replicas().get(input.name());
        if (config == null || replicas == null) {
            return step(
                    Status.NOT_YET,
                    "Allow Topoxy's user DESCRIBE_CONFIGS on " + input.name() + ". The copy needs its settings.");
        }
        List<Setting> settings = settings(config);
        int present = facts.partitions().getOrDefault(name, -1);
        if (present > 0) {
            return check(present, replicas, settings);
        }
        List<String> own = assignments(settings, setting -> !setting.isInherited);
        return step(
                        present == 0 ? Status.NOT_YET : Status.NOT_VISIBLE,
                        "Create " + name + ", and let the application read and write it.")
                .withCommand(StepCommands.create(name, partitions, replicas, own));
    }

    private Requirement check(int presentPartitions, int replicas, List<Setting> settings) {
        Config config = facts.configs().get(name);
        if (presentPartitions != partitions || facts.replicas().getOrDefault(name, replicas) < replicas) {
            return step(
                    Status.NOT_YET,
                    name + " must have exactly " + HumanReadable.plural(partitions, "partition") + ", and at least "
                            + HumanReadable.plural(replicas, "replica")
                            + ". If it has never had a record, delete it, and"
                            + " ask again. Otherwise never change its partitions, and add replicas by a reassignment.");
        }
        if (config == null) {
            return step(Status.NOT_VISIBLE, "Give " + name + " these settings. Topoxy may not see them.")
                    .withCommand(StepCommands.configure(name, assignments(settings, each -> !each.isInherited)));
        }
        List<String> lacking = assignments(settings, setting -> setting.isLackingIn(config));
        return lacking.isEmpty()
                ? step(Status.DONE, name + " has the size of the state, and suits the records of the input.")
                : step(Status.NOT_YET, name + " exists, but could lose, reject or change records of the input.")
                        .withCommand(StepCommands.configure(name, lacking));
    }

    private Requirement step(Status status, String text) {
        return Requirement.of(Step.CREATE_TOPIC, user, status, text).orConfirmedAs(Condition.Name.CREATE_TOPIC);
    }

    private List<Setting> settings(Config config) {
        List<Setting> settings = new ArrayList<>();
        settings.add(Setting.exactly(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE));
        // If the input has LogAppendTime, the copy must keep that time, and not append its own.
        settings.add(Setting.exactly(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "CreateTime"));
        shown(config, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                .filter(entry -> entry.value().equals("false"))
                .ifPresent(entry -> settings.add(Setting.of(entry, "false", "false"::equals)));
        Stream.of(
                        Setting.limit(config, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, same -> same),
                        Setting.limit(config, TopicConfig.RETENTION_MS_CONFIG, same -> same),
                        Setting.limit(config, TopicConfig.RETENTION_BYTES_CONFIG, this::forFewerPartitions),
                        Setting.limit(
                                config,
                                TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                                any -> Math.max(DEFAULT_BATCH_SIZE, requestSize())))
                .forEach(setting -> setting.ifPresent(settings::add));
        // A record that waits in a backlog is older when the copy writes it.
        TIMESTAMP_LIMITS.forEach(
                limit -> Setting.limit(config, limit, any -> Long.MAX_VALUE).ifPresent(settings::add));
        return settings;
    }

    /** {@code retention.bytes} applies to each partition. The conversion of a product that is too large saturates. */
    private long forFewerPartitions(long bytes) {
        return bytes < 0 ? bytes : (long) Math.ceil(bytes * Math.max(1, (double) input.target() / partitions));
    }

    private static List<String> assignments(List<Setting> settings, Predicate<Setting> selected) {
        return settings.stream().filter(selected).map(Setting::assignment).toList();
    }

    private static Optional<ConfigEntry> shown(Config config, String name) {
        return Optional.ofNullable(config.get(name)).filter(entry -> entry.value() != null);
    }
}
