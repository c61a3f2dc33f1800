package dev.topoxy.monitor.judge.diagnosis;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sentences of a problem or risk that an operator must read. Each component is empty if there is nothing to say. The
 * monitor saves this record by its component names, so do not rename them.
 *
 * @param evidence what was observed, beyond what the title says
 * @param nextStep what to do or to check
 * @param caution the harm that an action can do, which must be shown wherever the next step or the command is
 */
public record Brief(String evidence, String nextStep, String caution) {

    Brief plus(Brief other) {
        return new Brief(join(evidence, other.evidence), join(nextStep, other.nextStep), join(caution, other.caution));
    }

    /** Joins sentences with spaces, and leaves out the empty ones. */
    static String join(String... sentences) {
        return Stream.of(sentences)
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
