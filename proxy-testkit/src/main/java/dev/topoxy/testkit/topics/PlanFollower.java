package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.askAboutGrowth;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.topics.PrintedPlan.Step;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * Plays the owner of a topic and the teams of its readers. They know their own code, and otherwise only do what
 * {@code topoxy topic} prints: take the steps that are due, and ask again.
 */
public final class PlanFollower {

    private static final Duration POLL = Duration.ofSeconds(8);

    /** Longer than {@code metadata.max.age.ms} and a rebalance. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(7);

    private static final Pattern REVIEW =
            Pattern.compile("topology\\.changes\\.groups:\n  \"(?<application>.+)\": (?<value>[a-z-]+)");

    private static final Pattern REVIEW_IN_TEXT =
            Pattern.compile("Give it `(?<value>[a-z-]+)` in `topology\\.changes\\.groups`");

    /** The exit code of {@code check-copy} if it has no answer. */
    private static final int CANNOT_TELL = 1;

    private static final int MAX_UNCLEAR_CHECKS = 8;

    /** A busy topic gets this many records before its readers find the new partitions. */
    static final int FIRST_RECORDS = 8;

    /** Runs a line in a shell. */
    public interface Shell {
        void paste(String line) throws Exception;
    }

    /** A choice that the steps leave to the user. */
    public enum Habit {
        /** Confirms the waivers that are true at once. Other users only do so when the plan would end. */
        CONFIRMS_WAIVERS,
        /** Does not restart a classic application so that it finds new partitions sooner. */
        WAITS_FOR_METADATA,
        /** Has a producer that does not find new partitions unless a step restarts it. */
        KEEPS_OLD_PRODUCER
    }

    private enum Progress {
        STEP_TAKEN,
        WAITING,
        DONE
    }

    /** Ends the plan before its last step. */
    private static final class Stop extends Exception {
        private static final long serialVersionUID = 1;

        final Ending.Kind kind;

        Stop(Ending.Kind kind, String where) {
            super(where);
            this.kind = kind;
        }
    }

    private final TopicChangePlatform platform;
    private final Proxy proxy;
    private final PrintedCommands commands;
    private final Feed feed;
    private final Map<String, Team> teams = new HashMap<>();
    private final Set<Habit> habits;
    private Shell kafkaTools;

    /** The confirmations for each topic that grows. A merged input has a plan of its own. */
    private final Map<String, Set<String>> confirmed = new LinkedHashMap<>();

    /** What has been done already, although Topoxy may not have seen it yet. */
    private final Set<String> done = new HashSet<>();

    /** The end offsets up to which a team is catching up, by step. */
    private final Map<String, Map<TopicPartition, Long>> goals = new HashMap<>();

    private final List<String> taken = new ArrayList<>();
    private final StringBuilder transcript = new StringBuilder();
    private int unclearChecks;
    private boolean areProducersStopped;
    private boolean hasAddedPartitions;

    public PlanFollower(
            TopicChangePlatform platform, Proxy proxy, Feed feed, List<? extends Team> readers, Set<Habit> habits) {
        this.platform = platform;
        this.proxy = proxy;
        this.feed = feed;
        this.habits = habits;
        commands = new PrintedCommands(platform, proxy);
        kafkaTools = commands::runKafkaTool;
        readers.forEach(team -> teams.put(team.id(), team));
    }

    /** Runs Kafka's commands with its real tools, which is slower. */
    public PlanFollower pastingInto(Shell shell) {
        kafkaTools = shell;
        return this;
    }

    /** Follows the steps until all are done, also those of merged inputs, or until the plan ends. */
    public Ending follow(String topic, int partitions) throws Exception {
        Ending.Kind kind = Ending.Kind.COMPLETE;
        String where = "";
        try {
            complete(topic, partitions);
            for (String merged : List.copyOf(confirmed.keySet())) {
                if (!merged.equals(topic)) {
                    complete(merged, partitions);
                }
            }
        } catch (Stop stop) {
            kind = hasAddedPartitions ? Ending.Kind.BROKEN : stop.kind;
            where = String.valueOf(stop.getMessage());
            transcript.append(askAboutGrowth(proxy, topic, partitions, List.copyOf(confirmedFor(topic)), "text")
                    .output());
        }
        return new Ending(kind, hasAddedPartitions, where, List.copyOf(taken), transcript.toString());
    }

    private void complete(String topic, int partitions) throws Exception {
        Instant lastStep = Instant.now();
        while (true) {
            PrintedPlan plan = ask(topic, partitions);
            Progress progress = advance(plan, Integer.MAX_VALUE);
            if (progress == Progress.DONE) {
                return;
            } else if (progress == Progress.STEP_TAKEN) {
                lastStep = Instant.now();
            } else if (Instant.now().isAfter(lastStep.plus(MAX_WAIT))) {
                throw new Stop(
                        Ending.Kind.BROKEN, "endless " + plan.openSteps().get(0).name());
            } else {
                Thread.sleep(POLL.toMillis());
            }
        }
    }

    private Set<String> confirmedFor(String topic) {
        return confirmed.computeIfAbsent(topic, first -> new LinkedHashSet<>());
    }

    private PrintedPlan ask(String topic, int partitions) {
        return PrintedPlan.of(
                topic, partitions, askAboutGrowth(proxy, topic, partitions, List.copyOf(confirmedFor(topic)), "json"));
    }

    /** Takes the due steps whose number is below {@code end}. */
    private Progress advance(PrintedPlan plan, int end) throws Exception {
        if (habits.contains(Habit.CONFIRMS_WAIVERS) && confirmWaivers(plan)) {
            return Progress.STEP_TAKEN;
        }
        try {
            if (plan.hasObstacles()) {
                throw new Stop(Ending.Kind.REFUSED, "obstacle");
            }
            List<Step> open = plan.openSteps().stream()
                    .filter(step -> step.number() < end)
                    .toList();
            Progress progress = open.isEmpty() ? Progress.DONE : Progress.WAITING;
            for (Step step : open) {
                if (step.isDue() && take(plan, step)) {
                    taken.add(step.name());
                    transcript.append(step.json()).append('\n');
                    progress = Progress.STEP_TAKEN;
                }
            }
            return progress;
        } catch (Stop stop) {
            if (stop.kind == Ending.Kind.REFUSED && confirmWaivers(plan)) {
                return Progress.STEP_TAKEN;
            }
            throw stop;
        }
    }

    /** Returns whether a waiver was true, and not confirmed yet. */
    private boolean confirmWaivers(PrintedPlan plan) throws Exception {
        boolean isAnyNew = false;
        for (PrintedPlan.Condition each : plan.waivers()) {
            if (team(each.application()).holds(each.name(), each.statement())
                    && confirmedFor(plan.topic()).add(each.application() + ":" + each.name())) {
                taken.add(each.name());
                isAnyNew = true;
            }
        }
        return isAnyNew;
    }

    private Team team(String application) {
        return Objects.requireNonNull(teams.get(application), application);
    }

    /** Returns false if the user can only wait for the step. */
    private boolean take(PrintedPlan plan, Step step) throws Exception {
        if (step.hasFailed()) {
            throw new Stop(Ending.Kind.REFUSED, step.name());
        }
        return switch (step.name()) {
            case "find_users" -> false;
            case "describe" -> !step.command().isEmpty() && publish(step);
            case "check_records" -> step.application().isEmpty() ? checkProducers(plan, step) : check(plan, step);
            case "check_state", "check_order", "reset_policy", "fix_sizes", "check_skipped" ->
                step.needsConfirmation() && check(plan, step);
            case "create_topic", "restore_reset_policy" -> once(plan, step, () -> kafkaTools.paste(step.command()));
            case "allow_deployment" -> once(plan, step, () -> allowDeployment(step.code()));
            case "deploy" -> !step.code().isEmpty() && once(plan, step, () -> deploy(step));
            case "restore_review" -> once(plan, step, () -> restoreReview(step.application()));
            case "stop_producers" -> once(plan, step, this::stopProducers);
            case "catch_up" -> catchUp(plan, step);
            case "prepare_merged_input" -> prepareMergedInput(plan, step);
            case "add_partitions" -> once(plan, step, () -> addPartitions(plan, step));
            case "find_partitions" -> findPartitions(plan, step);
            case "restart" -> once(plan, step, () -> restart(step));
            case "start_producers" -> once(plan, step, this::startProducers);
            case "check_preparation" -> hasAddedPartitions && confirm(plan, step);
            default -> throw new AssertionError("unknown step " + step.json());
        };
    }

    private interface Action {
        void run() throws Exception;
    }

    /** Does what a step says unless that has been done, and confirms it as soon as Topoxy asks for that. */
    private boolean once(PrintedPlan plan, Step step, Action action) throws Exception {
        boolean isNew = done.add(step.identity());
        if (isNew) {
            action.run();
        }
        return confirm(plan, step) || isNew;
    }

    private boolean confirm(PrintedPlan plan, Step step) {
        return step.needsConfirmation() && confirmedFor(plan.topic()).add(step.confirmation());
    }

    /** Confirms a condition. If it does not hold yet, the step's command or code must make it true. */
    private boolean check(PrintedPlan plan, Step step) throws Exception {
        Team team = team(step.application());
        String statement = plan.statementOf(step);
        if (step.command().startsWith("topoxy ")) {
            int exitCode = runAndRecord(step);
            if (exitCode == CANNOT_TELL && unclearChecks++ < MAX_UNCLEAR_CHECKS) {
                // The topic may have too few records so far.
                return false;
            } else if (exitCode != 0) {
                throw new Stop(Ending.Kind.REFUSED, step.name());
            }
        } else if (!step.command().isEmpty()) {
            kafkaTools.paste(step.command());
        }
        if (!step.code().isEmpty() && !team.holds(step.condition(), statement)) {
            team.edit(step.code());
            rollOut(step);
        }
        if (!team.holds(step.condition(), statement)) {
            throw new Stop(Ending.Kind.REFUSED, step.name());
        }
        return confirm(plan, step);
    }

    private boolean checkProducers(PrintedPlan plan, Step step) throws Stop {
        assertThat(step.confirmation()).endsWith(":keyed_producers");
        if (!feed.keepsKeysTogether()) {
            throw new Stop(Ending.Kind.REFUSED, step.name());
        }
        return confirm(plan, step);
    }

    /** Runs a command of Topoxy, and returns its exit code. */
    private int runAndRecord(Step step) throws Exception {
        CommandResult result = run(step);
        transcript.append("$ %s%n%s%n".formatted(step.command(), result.output()));
        return result.exitCode();
    }

    private CommandResult run(Step step) throws Exception {
        return commands.runTopoxy(step.command(), team(step.application()).writeDescription());
    }

    private boolean publish(Step step) throws Exception {
        String topology = Files.readString(team(step.application()).writeDescription());
        return !done.contains(topology) && run(step).output().contains("It is shown") && done.add(topology);
    }

    private void allowDeployment(List<String> yaml) throws Exception {
        Matcher setting = REVIEW.matcher(String.join("\n", yaml));
        assertThat(setting.matches()).as("%s", yaml).isTrue();
        setReview(setting.group("application"), setting.group("value"));
    }

    private void setReview(String application, String value) throws Exception {
        for (ReviewOverrides each : platform.reviews()) {
            each.set(application, value);
        }
    }

    private void restoreReview(String application) throws Exception {
        for (ReviewOverrides each : platform.reviews()) {
            each.remove(application);
        }
    }

    private void deploy(Step step) throws Exception {
        team(step.application()).edit(step.code());
        if (runAndRecord(step) != 0) {
            throw new Stop(Ending.Kind.BROKEN, "check-topology");
        }
        rollOut(step);
    }

    private void rollOut(Step step) throws Exception {
        Matcher review = REVIEW_IN_TEXT.matcher(step.text());
        if (review.find()) {
            setReview(step.application(), review.group("value"));
        }
        restart(step);
        if (step.text().contains("publish")) {
            Team team = team(step.application());
            TopicChangePlatform.publish(proxy, team);
            done.add(Files.readString(team.writeDescription()));
        }
    }

    private void restart(Step step) throws Stop {
        if (!team(step.application()).restart()) {
            throw new Stop(Ending.Kind.BROKEN, "the start in " + step.name());
        }
    }

    private void stopProducers() {
        feed.pause();
        areProducersStopped = true;
    }

    private void startProducers() {
        feed.restartProducer();
        feed.resume();
    }

    /** If Topoxy cannot see the lag, the team waits until it has committed the records that the topic has now. */
    private boolean catchUp(PrintedPlan plan, Step step) throws Exception {
        Team team = team(step.application());
        team.resume();
        if (!step.needsConfirmation()) {
            return false;
        }
        goals.putIfAbsent(plan.topic() + step.identity(), platform.endOffsets(plan.topic()));
        Map<TopicPartition, Long> committed = team.committedOffsets(platform.admin);
        return goals.getOrDefault(plan.topic() + step.identity(), Map.of()).entrySet().stream()
                        .allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue())
                && confirm(plan, step);
    }

    private boolean prepareMergedInput(PrintedPlan plan, Step step) throws Exception {
        List<String> words = commands.words(step.command());
        assertThat(words).startsWith("topoxy", "topic").endsWith("--partitions", "" + plan.partitions());
        Progress progress;
        do {
            progress = advance(ask(words.get(2), plan.partitions()), step.number());
        } while (progress == Progress.STEP_TAKEN);
        return progress == Progress.DONE && confirm(plan, step);
    }

    private void addPartitions(PrintedPlan plan, Step step) throws Exception {
        kafkaTools.paste(step.command());
        hasAddedPartitions = true;
        if (!step.confirmation().isEmpty()) {
            confirmedFor(plan.topic()).add(step.confirmation());
        }
        if (!areProducersStopped && !habits.contains(Habit.KEEPS_OLD_PRODUCER)) {
            feed.restartProducer();
            feed.burst(FIRST_RECORDS);
        }
    }

    private boolean findPartitions(PrintedPlan plan, Step step) throws Exception {
        Team team = team(step.application());
        team.resume();
        boolean mayRestart = step.text().toLowerCase(Locale.ROOT).contains("restart");
        if (mayRestart && !habits.contains(Habit.WAITS_FOR_METADATA) && done.add(step.identity())) {
            restart(step);
            return true;
        }
        return team.reads(plan.topic(), plan.partitions() - 1) && confirm(plan, step);
    }
}
