package dev.topoxy.filters.coordinator;

import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import java.util.function.BiConsumer;

/**
 * The configuration of a {@link CoordinatorAssembly}: a running description store or plugin, and the settings for topology
 * descriptions and deployments. The coordinator does not close {@code service}; the code that created the service must
 * close it.
 *
 * @param lineage gets each observed or published topology version with its group id, for export to a data catalog
 */
public record CoordinatorSettings(
        TopologyDescriptionService service,
        TopologyDescriptionSettings descriptions,
        TopologyChangeSettings changes,
        BiConsumer<String, DescriptionVersion> lineage) {}
