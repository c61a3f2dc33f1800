package dev.topoxy.core.limit;

/**
 * Limits one feature to a percentage of a {@link HeapShare}, so that the feature cannot crowd out the share's other
 * users. A heap share is a bounded part of the heap for one purpose. A part can itself be divided into smaller parts.
 *
 * <p>The parts of one share add up to at most 100 percent. Code that uses the share directly, without a part, may take
 * all of its free memory. Each module defines the parts for its own features.
 *
 * @param name unique among all parts
 * @param whole the name of the share, or of the larger part, that contains this part
 * @param effect what happens while the part is full, as a sentence without the period
 */
public record HeapPart(String name, String whole, int percent, Loss loss, String effect) {

    /** What it means if something does not fit into a part. */
    public enum Loss {
        /**
         * A cache or a queue is expected to fill up. The diagnosis of applications does not depend on the dropped data,
         * and nothing is reported.
         */
        HARMLESS,

        /**
         * The loss is counted and logged. It is only shown with the Kafka groups that it affects, so
         * {@link HeapShare#shortage()} of the enclosing share does not report it.
         */
        OWN_GROUPS,

        /**
         * The loss is counted and logged, and {@link HeapShare#shortage()} of the enclosing share reports it, so that the
         * proxy as a whole shows a warning.
         */
        EVIDENCE
    }

    /** Creates a part whose loss is {@link Loss#HARMLESS}. */
    public HeapPart(String name, String whole, int percent) {
        this(name, whole, percent, Loss.HARMLESS, "");
    }
}
