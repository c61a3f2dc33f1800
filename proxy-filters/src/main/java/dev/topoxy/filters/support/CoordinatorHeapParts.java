package dev.topoxy.filters.support;

import dev.topoxy.core.limit.HeapPart;

/**
 * The heap limits of the caches, queues and indexes that deal with topology descriptions and their storage. Each limit
 * is a percentage of a named heap budget (a {@code HeapShare}). For example, the queue of lineage events may fill 25
 * percent of the budget {@code store}.
 */
public final class CoordinatorHeapParts {

    public static final HeapPart DOCUMENT_COPIES = new HeapPart("document_copies", "store", 25);
    public static final HeapPart LINEAGE_QUEUE = new HeapPart("lineage_queue", "store", 25);
    public static final HeapPart TIMELINE_INDEX = new HeapPart("timeline_index", "store", 6);
    public static final HeapPart CHECKPOINT_INDEX = new HeapPart("checkpoint_index", "store", 6);

    public static final HeapPart TOPOLOGY_SUMMARIES = new HeapPart("topology_summaries", "admin", 25);

    private CoordinatorHeapParts() {}
}
