package dev.topoxy.monitor.judge.diagnosis;

import java.time.Instant;
import java.util.List;

/** The reported problems in a checkpoint. The names of the components, and of those of {@link Problem}, are its format. */
record SavedProblems(List<Saved> problems) {
    /** Far more than an application has at one time. */
    private static final int MAX_PROBLEMS = 50;

    /** A problem, and when a rule last found it. */
    record Saved(Problem problem, Instant foundAt) {
        Saved {
            problem = problem.withCheckedCommand();
        }
    }

    SavedProblems {
        problems = problems.stream().limit(MAX_PROBLEMS).toList();
    }
}
