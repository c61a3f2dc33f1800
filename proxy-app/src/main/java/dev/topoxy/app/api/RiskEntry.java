package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.judge.diagnosis.Brief;
import dev.topoxy.monitor.judge.risk.Risk;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One risk of an application, in API responses and in {@code topoxy audit}. A risk is a condition that has done no harm
 * yet, but may do so later. An example is a topic setting that can lead to data loss.
 *
 * @param deadline when the harm can begin; null unless the passing of time alone causes it
 * @param command a shell command that removes the risk or shows more about it, for the first topic in {@code topics}
 * @param ifIntended lines that the user can add to the configuration to declare this risk normal
 */
@NullMarked
public record RiskEntry(
        String kind,
        boolean losesData,
        String title,
        String text,
        @JsonInclude(Include.NON_EMPTY) @Nullable String evidence,
        @JsonInclude(Include.NON_EMPTY) @Nullable String nextStep,
        @JsonInclude(Include.NON_EMPTY) @Nullable String caution,
        List<String> topics,
        @Nullable Instant deadline,
        @Nullable String command,
        @Nullable String ifIntended) {

    public static RiskEntry of(Risk risk) {
        return of(risk, Optional.empty());
    }

    /** Returns this entry with its command changed, if it has one. */
    public RiskEntry mapCommand(UnaryOperator<String> change) {
        return new RiskEntry(
                kind,
                losesData,
                title,
                text,
                evidence,
                nextStep,
                caution,
                topics,
                deadline,
                command == null ? null : change.apply(command),
                ifIntended);
    }

    static RiskEntry of(Risk risk, Optional<String> ifIntended) {
        Brief brief = risk.findingText().brief();
        return new RiskEntry(
                JsonRecords.word(risk.kind()),
                risk.kind().losesData(),
                risk.title(),
                risk.text(),
                brief.evidence(),
                brief.nextStep(),
                brief.caution(),
                risk.topics(),
                Numbers.seconds(risk.deadline()),
                risk.command().orElse(null),
                ifIntended.orElse(null));
    }
}
