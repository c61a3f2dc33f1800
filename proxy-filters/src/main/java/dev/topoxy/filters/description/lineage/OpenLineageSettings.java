package dev.topoxy.filters.description.lineage;

import dev.topoxy.filters.support.HttpEndpoint;

/**
 * Settings for the export of lineage events.
 *
 * @param namespace the OpenLineage namespace of the jobs, which are the Streams applications
 * @param datasetNamespace the OpenLineage namespace of the datasets, which are the topics
 * @param queue the maximum number of queued events
 */
public record OpenLineageSettings(
        HttpEndpoint catalog, EventType eventType, String namespace, String datasetNamespace, int queue) {

    public static final int DEFAULT_QUEUE = 256;
}
