package dev.topoxy.filters.support;

import dev.topoxy.core.limit.HeapPart;

/** The parts of heap shares that the coordinator and its description stores use. */
public final class CoordinatorHeapParts {

    public static final HeapPart DOCUMENT_COPIES = new HeapPart("document_copies", "store", 25);
    public static final HeapPart LINEAGE_QUEUE = new HeapPart("lineage_queue", "store", 25);
    public static final HeapPart TIMELINE_INDEX = new HeapPart("timeline_index", "store", 6);
    public static final HeapPart CHECKPOINT_INDEX = new HeapPart("checkpoint_index", "store", 6);

    public static final HeapPart TOPOLOGY_SUMMARIES = new HeapPart("topology_summaries", "admin", 25);

    private CoordinatorHeapParts() {}
}
