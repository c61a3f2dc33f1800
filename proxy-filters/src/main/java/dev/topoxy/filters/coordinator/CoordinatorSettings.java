package dev.topoxy.filters.coordinator;

import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import java.util.function.BiConsumer;

/**
 * A running description store or plugin, and its use. Its owner closes it.
 *
 * @param lineage gets the versions that no client has pushed, with their group
 */
public record CoordinatorSettings(
        TopologyDescriptionService service,
        TopologyDescriptionSettings descriptions,
        TopologyChangeSettings changes,
        BiConsumer<String, DescriptionVersion> lineage) {}
