package dev.topoxy.core.limit;

/**
 * A part of a {@link HeapShare}, or of another part, that one feature may fill. Each module lists the parts of its own
 * features. The parts of one whole add up to at most 100 percent, and its other users may take all that is free.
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

        /** It is counted and logged. It only concerns the groups in this part, so the share has no shortage. */
        OWN_GROUPS,

        /** It is counted and logged, and the share has a shortage, because a problem may go unnoticed. */
        EVIDENCE
    }

    /** Creates a part whose loss is {@link Loss#HARMLESS}. */
    public HeapPart(String name, String whole, int percent) {
        this(name, whole, percent, Loss.HARMLESS, "");
    }
}
