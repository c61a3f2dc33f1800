package dev.topoxy.filters.testkit;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.DescriptionServices;
import dev.topoxy.filters.description.plugin.PluginListener;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import java.util.Optional;

/** Starts stores and plugins without a data catalog or a limit for the heap. */
public final class TestServices {

    private TestServices() {}

    public static TopologyDescriptionService open(TopologyDescriptionSettings settings) throws PluginLoadException {
        return DescriptionServices.open(
                "c", "", settings, Optional.empty(), PluginListener.NONE, HeapShare.unlimited(), HeapShare.unlimited());
    }
}
