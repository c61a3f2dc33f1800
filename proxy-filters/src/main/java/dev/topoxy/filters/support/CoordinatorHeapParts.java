package dev.topoxy.filters.support;

import dev.topoxy.core.limit.HeapPart;

/**
 * Lists how many percent of a heap share the caches, queues and indexes of Topoxy's coordinator and its description
 * stores may each fill.
 */
public final class CoordinatorHeapParts {

    public static final HeapPart DOCUMENT_COPIES = new HeapPart("document_copies", "store", 25);
    public static final HeapPart LINEAGE_QUEUE = new HeapPart("lineage_queue", "store", 25);
    public static final HeapPart TIMELINE_INDEX = new HeapPart("timeline_index", "store", 6);
    public static final HeapPart CHECKPOINT_INDEX = new HeapPart("checkpoint_index", "store", 6);

    public static final HeapPart TOPOLOGY_SUMMARIES = new HeapPart("topology_summaries", "admin", 25);

    private CoordinatorHeapParts() {}
}
