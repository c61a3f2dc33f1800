package dev.topoxy.filters.testkit;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.DescribeTopics;
import dev.topoxy.filters.description.NativeMode;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.TopologyListener;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Creates filters with a clock that tests control, and settings in which one value differs from the defaults. */
public final class TestFilters {

    private TestFilters() {}

    public static TopologyDescriptionFilters create(
            TopologyDescriptionService plugin, TopologyDescriptionSettings settings, LongSupplier nanoTime) {
        return new TopologyDescriptionFilters(
                plugin,
                settings,
                TopologyChangeSettings.OFF,
                TopologyListener.NONE,
                HeapShare.of(HeapOwner.RESPONSES),
                nanoTime,
                InstantSource.system());
    }

    public static TopologyDescriptionSettings settings(int maxBytes) {
        return settings(maxBytes, NativeMode.AUTO, DescribeTopics.GROUP);
    }

    public static TopologyDescriptionSettings settings(NativeMode mode) {
        return settings(TopologyDescriptionSettings.DEFAULT_MAX_BYTES, mode, DescribeTopics.GROUP);
    }

    public static TopologyDescriptionSettings settings(DescribeTopics topics) {
        return settings(TopologyDescriptionSettings.DEFAULT_MAX_BYTES, NativeMode.AUTO, topics);
    }

    private static TopologyDescriptionSettings settings(int maxBytes, NativeMode mode, DescribeTopics topics) {
        TopologyDescriptionSettings defaults = TopologyDescriptionSettings.memory();
        return new TopologyDescriptionSettings(
                defaults.plugin(),
                defaults.pluginsDirectory(),
                defaults.pluginConfig(),
                maxBytes,
                mode,
                defaults.pluginTimeout(),
                defaults.pluginThreads(),
                defaults.pluginQueue(),
                defaults.refresh(),
                topics);
    }
}
