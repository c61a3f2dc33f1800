package dev.topoxy.core.limit;

/**
 * Defines how many percent of a {@link HeapShare}, or of another part, one feature may fill, so that it cannot crowd
 * out the share's other users. The parts of one share add up to at most 100 percent. Users without a part may take all
 * that is free. Each module lists the parts of its own features.
 *
 * @param name unique among all parts
 * @param whole the name of the share or part that this one divides
 * @param effect what happens while the part is full, as a sentence without the period
 */
public record HeapPart(String name, String whole, int percent, Loss loss, String effect) {

    /** What it means if something does not fit into a part. */
    public enum Loss {
        /** A cache or a queue is expected to fill up. No verdict depends on it, and nothing is reported. */
        HARMLESS,

        /**
         * The loss is counted and logged. It only concerns the groups in this part, so {@link HeapShare#shortage} does
         * not report it.
         */
        OWN_GROUPS,

        /**
         * The loss is counted and logged, and {@link HeapShare#shortage} reports it, because a problem of any
         * application may go unnoticed.
         */
        EVIDENCE
    }

    /** Creates a part whose loss is {@link Loss#HARMLESS}. */
    public HeapPart(String name, String whole, int percent) {
        this(name, whole, percent, Loss.HARMLESS, "");
    }
}
