package dev.topoxy.monitor.replay;

/** Lets one plan say less than is expected, or say it late. The plan fails as soon as it does without. */
record Excuse(Seed seed, Gap gap, String reason) {

    /** All that can be excused. Nothing that is false belongs here. */
    enum Gap {
        SILENT(Violation.Type.SILENT),
        NOT_NAMED(Violation.Type.NOT_NAMED),
        NO_ANSWER(Violation.Type.NO_ANSWER),
        ENDED_BY_RESTART(Violation.Type.ENDED_BY_RESTART),
        NAMED_TWICE(Violation.Type.NAMED_TWICE),
        NOT_EXPORTED(Violation.Type.NOT_EXPORTED);

        private final Violation.Type type;

        Gap(Violation.Type type) {
            this.type = type;
        }
    }

    boolean covers(Violation violation) {
        return violation.type() == gap.type;
    }
}
