package dev.topoxy.core.limit;

/**
 * The table of all parts into which heap shares are divided. The parts of a share, or of another part, add up to at most
 * 100 percent. Its other users may take all that is free. In the share for groups, these are the members, topologies and
 * problems of Streams applications.
 */
public enum HeapPart {
    TRAFFIC("groups", 12, Loss.EVIDENCE, "Errors of clients may be missing"),
    TOPIC_NAMES("traffic", 25),
    OPEN_TRANSACTIONS("traffic", 15),
    UNKNOWN_CLIENTS("traffic", 12),
    RESTORES("traffic", 25, Loss.OWN_GROUPS, "Restores may go unnoticed"),

    OFFSETS("groups", 10, Loss.EVIDENCE, "Commits and lag may be missing"),
    PENDING_COMMITS("offsets", 25, Loss.EVIDENCE, "Commits in transactions may be missing"),
    EARLY_FETCHES("offsets", 12),

    PROGRESS("groups", 17, Loss.EVIDENCE, "Blocked partitions may go unnoticed"),
    LEDGERS("groups", 5, Loss.OWN_GROUPS, "Skipped and repeated records of some applications may go unnoticed"),
    RESTARTS("groups", 4, Loss.EVIDENCE, "Restarts may be missing"),
    SUMMARIES("groups", 22, Loss.EVIDENCE, "What other proxies have seen may be missing"),
    PLAIN_CONSUMERS("groups", 5, Loss.OWN_GROUPS, "Members of plain consumer groups may be missing"),
    DISCOVERY("groups", 7, Loss.OWN_GROUPS, "Applications that use no proxy may be missing"),
    RISKS("groups", 4, Loss.OWN_GROUPS, "Some risks are not checked"),
    LAG_HISTORY("groups", 6),
    TIMELINES("groups", 4),
    ASSIGNMENT_DRAFTS("groups", 4),

    DOCUMENT_COPIES("store", 25),
    LINEAGE_QUEUE("store", 25),
    TIMELINE_INDEX("store", 6),
    CHECKPOINT_INDEX("store", 6),

    OTLP_QUEUE("telemetry", 12),
    ACTIVITY("telemetry", 25, Loss.OWN_GROUPS, "The activity of some threads is unknown"),
    LOST_CONNECTIONS("activity", 20),

    CLIENT_SETTINGS("risks", 30, Loss.OWN_GROUPS, "Risks in the settings of clients may be missing"),

    TOPOLOGY_SUMMARIES("admin", 25),
    DRAWINGS("admin", 12),
    ALERTS("admin", 12, Loss.OWN_GROUPS, "Webhooks may not be told about some problems"),
    WEBHOOK_QUEUE("admin", 12);

    /** What it means if something does not fit into a part. */
    enum Loss {
        /** A cache or a queue is expected to fill up. No verdict depends on it, and nothing is reported. */
        HARMLESS,

        /** It is counted and logged. It only concerns the groups in this part, so the share has no shortage. */
        OWN_GROUPS,

        /** It is counted and logged, and the share has a shortage, because a problem may go unnoticed. */
        EVIDENCE
    }

    private final String whole;
    private final int percent;
    private final Loss loss;
    private final String effect;

    HeapPart(String whole, int percent) {
        this(whole, percent, Loss.HARMLESS, "");
    }

    HeapPart(String whole, int percent, Loss loss, String effect) {
        this.whole = whole;
        this.percent = percent;
        this.loss = loss;
        this.effect = effect;
    }

    /** Returns the name of the share or part that this one divides. */
    public String whole() {
        return whole;
    }

    public int percent() {
        return percent;
    }

    Loss loss() {
        return loss;
    }

    /** Returns what happens while the part is full, as a sentence without the period. */
    String effect() {
        return effect;
    }
}
