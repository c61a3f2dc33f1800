package dev.topoxy.monitor.judge.diagnosis;

import java.time.Instant;
import java.util.List;

/**
 * The reported problems of an application, in the form in which the monitor saves them to survive a restart of the
 * proxy. The component names of this record and of {@link Problem} are the stored format, so do not rename them.
 */
record SavedProblems(List<Saved> problems) {
    /** The limit is far above the number of problems that an application has at one time. */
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
