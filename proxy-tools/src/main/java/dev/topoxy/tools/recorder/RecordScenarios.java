package dev.topoxy.tools.recorder;

import dev.topoxy.testkit.incident.IncidentSuite;
import dev.topoxy.testkit.incident.IncidentSuite.Outcome;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.tools.ordinarylife.OrdinaryLife;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The program behind {@code scripts/run record}. It replaces the recordings whose names contain a pattern. */
final class RecordScenarios {

    private static final String USAGE = "usage: scripts/run record [PATTERN]";

    private RecordScenarios() {}

    public static void main(String[] args) throws Exception {
        Pattern names = pattern(args);
        boolean ordinaryLife = names.matcher(OrdinaryLife.PREFIX).find();
        List<Outcome> outcomes = IncidentSuite.record(names, Workspace.target("record"));
        if (outcomes.isEmpty() && !ordinaryLife) {
            fail("No scenario matches " + names + ". The applications of ordinary life all match \"ordinary\".");
        }
        for (Outcome outcome : outcomes) {
            System.out.println(outcome.failure()
                    .map(failure -> "FAILED " + failure.getMessage() + "\n" + failure.getCause())
                    .orElse("recorded " + outcome.name()));
        }
        if (ordinaryLife) {
            OrdinaryLife.record(Workspace.target("record/ordinary-life"));
            System.out.println("recorded ordinary life");
        }
        System.exit(outcomes.stream().anyMatch(outcome -> outcome.failure().isPresent()) ? 1 : 0);
    }

    private static Pattern pattern(String[] args) {
        if (args.length > 1) {
            fail("Expected at most one pattern.");
        }
        try {
            return Pattern.compile(args.length == 0 ? "" : args[0]);
        } catch (PatternSyntaxException e) {
            fail("The pattern is not a regular expression: " + e.getMessage());
            throw e;
        }
    }

    private static void fail(String message) {
        System.err.println(message + "\n" + USAGE);
        System.exit(2);
    }
}
