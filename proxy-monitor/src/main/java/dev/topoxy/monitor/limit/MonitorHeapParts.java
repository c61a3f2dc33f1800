package dev.topoxy.monitor.limit;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapPart.Loss;

/**
 * The memory budgets of the monitor's components. Each constant is a percentage of a heap share (a bounded part of the
 * heap), or of another constant in this class. Some constants also hold the warning that users see when the budget is
 * used up.
 *
 * <p>The members, topologies and problems of Streams applications have no budget of their own. They use the free space
 * of the heap share named {@code groups}.
 */
public final class MonitorHeapParts {

    public static final HeapPart TRAFFIC =
            new HeapPart("traffic", "groups", 12, Loss.EVIDENCE, "Errors of clients may be missing");
    public static final HeapPart TOPIC_NAMES = new HeapPart("topic_names", "traffic", 25);
    public static final HeapPart OPEN_TRANSACTIONS = new HeapPart("open_transactions", "traffic", 15);
    public static final HeapPart UNKNOWN_CLIENTS = new HeapPart("unknown_clients", "traffic", 12);
    public static final HeapPart RESTORES =
            new HeapPart("restores", "traffic", 25, Loss.OWN_GROUPS, "Restores may go unnoticed");

    public static final HeapPart OFFSETS =
            new HeapPart("offsets", "groups", 10, Loss.OWN_GROUPS, "Commits and lag may be missing");
    public static final HeapPart PENDING_COMMITS =
            new HeapPart("pending_commits", "offsets", 25, Loss.EVIDENCE, "Commits in transactions may be missing");
    public static final HeapPart EARLY_FETCHES = new HeapPart("early_fetches", "offsets", 12);

    public static final HeapPart PROGRESS =
            new HeapPart("progress", "groups", 17, Loss.OWN_GROUPS, "Blocked partitions may go unnoticed");
    public static final HeapPart POSITION_HISTORIES = new HeapPart(
            "ledgers",
            "groups",
            5,
            Loss.OWN_GROUPS,
            "Skipped and repeated records of some applications may go unnoticed");
    public static final HeapPart RESTARTS =
            new HeapPart("restarts", "groups", 4, Loss.EVIDENCE, "Restarts may be missing");
    public static final HeapPart SUMMARIES =
            new HeapPart("summaries", "groups", 22, Loss.EVIDENCE, "What other proxies have seen may be missing");
    public static final HeapPart PLAIN_CONSUMERS = new HeapPart(
            "plain_consumers", "groups", 5, Loss.OWN_GROUPS, "Members of plain consumer groups may be missing");
    public static final HeapPart DISCOVERY =
            new HeapPart("discovery", "groups", 7, Loss.OWN_GROUPS, "Applications that use no proxy may be missing");
    public static final HeapPart RISKS =
            new HeapPart("risks", "groups", 4, Loss.OWN_GROUPS, "Some risks are not checked");
    public static final HeapPart LAG_HISTORY = new HeapPart("lag_history", "groups", 6);
    public static final HeapPart TIMELINES = new HeapPart("timelines", "groups", 4);
    public static final HeapPart ASSIGNMENT_DRAFTS = new HeapPart("assignment_drafts", "groups", 4);

    public static final HeapPart OTLP_QUEUE = new HeapPart("otlp_queue", "telemetry", 12);
    public static final HeapPart MISSING_TOPICS = new HeapPart("missing_topics", "telemetry", 10);
    public static final HeapPart ACTIVITY =
            new HeapPart("activity", "telemetry", 25, Loss.OWN_GROUPS, "The activity of some threads is unknown");
    public static final HeapPart LOST_CONNECTIONS = new HeapPart("lost_connections", "activity", 20);

    public static final HeapPart CLIENT_SETTINGS = new HeapPart(
            "client_settings", "risks", 30, Loss.OWN_GROUPS, "Risks in the settings of clients may be missing");

    public static final HeapPart ALERTS =
            new HeapPart("alerts", "admin", 12, Loss.OWN_GROUPS, "Webhooks may not be told about some problems");
    public static final HeapPart WEBHOOK_QUEUE = new HeapPart("webhook_queue", "admin", 12);

    private MonitorHeapParts() {}
}
