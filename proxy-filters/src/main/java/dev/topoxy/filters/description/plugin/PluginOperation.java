package dev.topoxy.filters.description.plugin;

/** The kinds of calls to a topology description plugin, for logs and metrics. */
public enum PluginOperation {
    REQUIRES_PUSH("decide whether to request the topology description"),
    HEARTBEAT("record a heartbeat"),
    SET("store the topology description"),
    GET("read the topology description"),
    DELETE("delete the topology description");

    private final String text;

    PluginOperation(String text) {
        this.text = text;
    }

    /** Returns the text that follows "the plugin failed to" in a log line. */
    String text() {
        return text;
    }
}
