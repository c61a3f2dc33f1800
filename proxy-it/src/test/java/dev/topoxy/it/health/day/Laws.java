package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.it.health.day.Facts.Fault;
import dev.topoxy.it.health.day.Facts.Run;
import dev.topoxy.it.health.day.TrueOffsets.Range;
import dev.topoxy.it.health.day.TrueOffsets.Totals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * What holds for each answer that a view has given about an application, at any time of the day. A value that is absent
 * or marked as an estimate is not judged, but each {@link Law} must judge something. The tolerances count from the time of the diagnosis that the answer states.
 */
final class Laws {

    /** A status becomes unknown a minute after its diagnosis. */
    private static final Duration OLDEST_DIAGNOSIS = Duration.ofSeconds(65);

    /** An offset is current for 20 s, and takes 10 s more to reach the viewer. */
    private static final Duration OLDEST_OFFSET = Duration.ofSeconds(35);

    /** A rate is the average of up to a minute of such offsets, or of metrics that are pushed every 10 s. */
    private static final Duration OLDEST_RATE = OLDEST_OFFSET.plusSeconds(70);

    private static final double RATE_TOLERANCE = 0.25;

    /** From a change of versions or members until all views have it. */
    static final Duration NEWS_DELAY = Duration.ofMinutes(1);

    /** From the onset of a trouble until no view may say "healthy". */
    private static final Duration NOTICING = Duration.ofMinutes(2);

    /** From the end of a trouble until the end of its alarms. The application needs a part of it to recover. */
    static final Duration CLEARING = Duration.ofMinutes(3);

    /** A diagnosis is dated by its start, and in whole seconds. */
    static final Duration MARGIN = Duration.ofSeconds(5);

    private final View view;
    private final Facts facts;
    private final TrueOffsets offsets;
    private final EventLaws events;
    private final Judgments judgments;

    Laws(View view, Facts facts, TrueOffsets offsets, Judgments judgments) {
        this.view = view;
        this.facts = facts;
        this.offsets = offsets;
        this.judgments = judgments;
        events = new EventLaws(facts, view.isDurable());
    }

    void check() {
        for (Answer answer : view.answers()) {
            checkPresence(answer);
            answer.about(facts.name()).ifPresent(shown -> check(answer, shown));
        }
        for (JsonNode timeline : own(view.timelines())) {
            for (JsonNode entry : Answer.items(timeline.required("events"))) {
                judgments.add(
                        EventLaws.lawOf(entry),
                        Answer.time(entry.required("time")),
                        events.isTrue(entry),
                        "nothing explains " + entry);
            }
        }
        own(view.charts()).forEach(this::checkLastPoint);
    }

    private List<JsonNode> own(List<JsonNode> timelines) {
        return timelines.stream()
                .filter(timeline -> timeline.required("application").asText().equals(facts.name()))
                .toList();
    }

    private void checkPresence(Answer answer) {
        Instant longAgo = answer.at().minus(NEWS_DELAY);
        if (longAgo.isAfter(facts.createdAt())
                && offsets.after(facts, longAgo).committed() > 0
                && answer.list().required("complete").asBoolean()) {
            judgments.add(
                    Law.COMPLETE_LIST,
                    answer.at(),
                    answer.about(facts.name()).isPresent(),
                    "the list lacks the application");
        }
    }

    private void check(Answer answer, JsonNode shown) {
        Instant at = shown.has("diagnosedAt") ? Answer.time(shown.path("diagnosedAt")) : answer.at();
        if (shown.required("status").asText().equals("unknown")) {
            judgments.add(Law.REASON_FOR_UNKNOWN, at, shown.has("whyUnknown"), "there is no reason");
        } else {
            boolean isRecent =
                    shown.has("diagnosedAt") && !at.plus(OLDEST_DIAGNOSIS).isBefore(answer.at());
            judgments.add(Law.RECENT_STATUS, answer.at(), isRecent, "it was diagnosed at " + shown.path("diagnosedAt"));
        }
        checkStatus(at, shown);
        checkNumber(Law.LAG, at, shown, "lag", offsets.lag(facts, at.minus(OLDEST_OFFSET), at.plus(MARGIN)));
        checkLagAfterPause(at, shown);
        checkRate(Law.INPUT_RATE, at, shown, "recordsInPerSecond", Totals::committed);
        checkRate(Law.OUTPUT_RATE, at, shown, "recordsOutPerSecond", Totals::written);
        checkRun(Law.VERSION, at, answer, shown.at("/version/number"), run -> Integer.toString(run.number()));
        checkRun(Law.PROTOCOL, at, answer, shown.path("protocol"), Run::protocol);
    }

    private void checkStatus(Instant at, JsonNode shown) {
        boolean isHealthy = shown.required("status").asText().equals("healthy");
        if (isHealthy) {
            judgments.add(Law.PROOF_OF_HEALTH, at, shown.has("lag"), "there is no lag");
        }
        facts.faults().stream()
                .filter(fault -> !fault.trouble().names().isEmpty())
                .filter(fault -> onset(fault).plus(NOTICING).isBefore(at)
                        && fault.period().until().isAfter(at.plus(MARGIN)))
                .forEach(fault -> judgments.add(
                        Law.NO_FALSE_ALL_CLEAR, at, !isHealthy, "healthy in spite of " + fault.trouble()));
        Answer.items(shown.required("problems"))
                .forEach(problem -> judgments.add(
                        Law.NO_FALSE_ALARM, at, events.isTrueProblem(problem, at, at), "nothing explains " + problem));
    }

    /** Returns when a fault began to have effects. A bad version has none until it runs, however long its start takes. */
    private Instant onset(Fault fault) {
        Instant begin = fault.period().from();
        return events.deploymentAfter(fault, begin).map(Period::until).orElse(begin);
    }

    private void checkLagAfterPause(Instant at, JsonNode shown) {
        for (Fault pause : facts.faults()) {
            Instant resumed = pause.period().until().minus(MARGIN);
            if (pause.trouble() == Trouble.PROXY_PAUSE
                    && at.isAfter(resumed)
                    && at.isBefore(resumed.plus(OLDEST_OFFSET))
                    && shown.has("lag")) {
                Range truth = offsets.lag(facts, resumed, at.plus(MARGIN));
                boolean holds = Answer.isEstimate(shown, "lag")
                        || truth.contains(shown.path("lag").asDouble());
                judgments.add(Law.LAG_AFTER_PAUSE, at, holds, shown.path("lag") + " is not in " + truth);
            }
        }
    }

    private void checkLastPoint(JsonNode timeline) {
        Instant at = Answer.time(timeline.required("to"));
        ChartPoint.lastSampleOf(timeline).ifPresent(point -> {
            // A sample is the lag of any diagnosis within an interval of its time.
            Instant earliest = point.time().minus(point.interval());
            boolean isRecent = earliest.isAfter(at.minus(OLDEST_OFFSET));
            judgments.add(Law.LAST_POINT, at, isRecent, point + " is too old to be the last");
            if (isRecent) {
                Range truth = offsets.lag(facts, earliest.minus(OLDEST_OFFSET), at.plus(MARGIN));
                judgments.add(Law.LAST_POINT, at, truth.contains((double) point.lag()), point + " is not in " + truth);
            }
        });
    }

    private void checkRate(Law law, Instant at, JsonNode shown, String field, ToLongFunction<Totals> offset) {
        Range range = offsets.rate(facts, offset, at.minus(OLDEST_RATE), at.plus(MARGIN))
                .widenedBy(RATE_TOLERANCE);
        boolean isLowerBound = shown.required("partial").asBoolean();
        checkNumber(law, at, shown, field, isLowerBound ? new Range(0, range.high()) : range);
    }

    private void checkNumber(Law law, Instant at, JsonNode shown, String field, Range truth) {
        if (shown.has(field) && !Answer.isEstimate(shown, field)) {
            judgments.add(
                    law, at, truth.contains(shown.path(field).asDouble()), shown.path(field) + " is not in " + truth);
        }
    }

    private void checkRun(Law law, Instant at, Answer answer, JsonNode shown, Function<Run, String> value) {
        List<String> recent = facts.runs().stream()
                .filter(run ->
                        run.period().overlaps(at.minus(NEWS_DELAY), answer.at().plus(NEWS_DELAY)))
                .map(value)
                .toList();
        if (!shown.isMissingNode() && facts.lastRun().isPresent()) {
            judgments.add(law, at, recent.contains(shown.asText()), shown + " is not in " + recent);
        }
    }
}
