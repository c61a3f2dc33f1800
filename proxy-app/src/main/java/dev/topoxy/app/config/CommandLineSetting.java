package dev.topoxy.app.config;

import dev.topoxy.app.config.admin.AccessSection;
import dev.topoxy.app.config.admin.AdminSection;
import dev.topoxy.app.config.alert.WebhookSection;
import dev.topoxy.app.config.cluster.ClusterSection;
import dev.topoxy.app.config.cluster.TopologySection;
import dev.topoxy.app.config.connection.UpstreamSection;
import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;

/** Settings that can also be given as command line options. */
public enum CommandLineSetting {
    BOOTSTRAP_SERVERS("--bootstrap-servers", "HOST:PORT", "Brokers of the cluster, separated by commas."),
    COMMAND_CONFIG("--command-config", "FILE", "A client.properties: brokers, TLS, credentials."),
    CLIENT_LOGIN("--client-login", "LOGIN", "Credentials: own (default), shared, shared-certificate."),
    LISTEN("--listen", "HOST:PORT", "Address for clients. Default: 127.0.0.1:19092"),
    ADVERTISED("--advertised", "HOST:PORT", "Address that clients connect to, if it differs."),
    ALLOW_PLAINTEXT("--allow-plaintext", "", "Let clients and OAuth skip TLS across the network."),
    ALLOW_HIDDEN_ADDRESSES("--allow-hidden-addresses", "", "Serve other machines under Topoxy's IP address."),
    BROKER_PORTS("--broker-ports", "FIRST-LAST", "Proxy ports for the brokers, from node id 0 up."),
    MONITOR("--monitor-applications", "BOOL", "Monitor lag and problems. Default: true"),
    DISCOVER("--discover", "", "List all Streams applications of the cluster."),
    EXPORT_DISCOVERED("--export-discovered", "", "Export discovered applications' lag to Prometheus."),
    MODE("--mode", "MODE", "gateway (default), sidecar or viewer."),
    TOPOLOGY_PLUGIN("--topology-plugin", "PLUGIN", "file (a gateway's default), kafka, memory, none or a class."),
    MAX_BYTES("--max-bytes", "BYTES", "Largest topology description. Default: 358400"),
    ADMIN_LISTEN("--admin-listen", "HOST:PORT", "Web page, API, metrics. Default: 127.0.0.1:9190"),
    ADMIN_PUBLISH("--admin-publish", "WHO", "Who may publish topologies: authorized or anyone."),
    WEBHOOK_URL("--webhook-url", "URL", "Send alerts to this webhook, such as Slack's.");

    private final String option;
    private final String placeholder;
    private final String help;

    CommandLineSetting(String option, String placeholder, String help) {
        this.option = option;
        this.placeholder = placeholder;
        this.help = help;
    }

    /** The name of the option, with its dashes. */
    public String option() {
        return option;
    }

    /** The placeholder for the value in the help. */
    public String placeholder() {
        return placeholder;
    }

    /** Returns whether the option takes no value, and sets its setting to {@code true}. */
    public boolean isFlag() {
        return placeholder.isEmpty();
    }

    /** The help text, one line. */
    public String help() {
        return help;
    }

    ConfigKey<?> key() {
        return switch (this) {
            case BOOTSTRAP_SERVERS -> ClusterSection.BOOTSTRAP_SERVERS;
            case COMMAND_CONFIG -> UpstreamSection.COMMAND_CONFIG;
            case CLIENT_LOGIN -> UpstreamSection.CLIENT_LOGIN;
            case LISTEN -> ClusterSection.LISTEN;
            case ADVERTISED -> ClusterSection.ADVERTISED;
            case ALLOW_PLAINTEXT -> ClusterSection.ALLOW_PLAINTEXT;
            case ALLOW_HIDDEN_ADDRESSES -> ClusterSection.ALLOW_HIDDEN_ADDRESSES;
            case BROKER_PORTS -> ClusterSection.PORTS;
            case MONITOR -> ClusterSection.MONITOR;
            case DISCOVER -> ClusterSection.DISCOVER;
            case EXPORT_DISCOVERED -> ClusterSection.EXPORT_DISCOVERED;
            case MODE -> ProxySection.MODE;
            case TOPOLOGY_PLUGIN -> TopologySection.PLUGIN;
            case MAX_BYTES -> TopologySection.MAX_BYTES;
            case ADMIN_LISTEN -> AdminSection.LISTEN;
            case ADMIN_PUBLISH -> AccessSection.PUBLISH;
            case WEBHOOK_URL -> WebhookSection.URL;
        };
    }

    /** The section that contains {@link #key}. */
    Section section() {
        return switch (this) {
            case BOOTSTRAP_SERVERS,
                    LISTEN,
                    ADVERTISED,
                    ALLOW_PLAINTEXT,
                    ALLOW_HIDDEN_ADDRESSES,
                    MONITOR,
                    DISCOVER,
                    EXPORT_DISCOVERED -> ClusterSection.SECTION;
            case COMMAND_CONFIG, CLIENT_LOGIN -> UpstreamSection.SECTION;
            case MODE -> ProxySection.SECTION;
            case BROKER_PORTS -> ClusterSection.BROKERS;
            case TOPOLOGY_PLUGIN, MAX_BYTES -> TopologySection.SECTION;
            case ADMIN_LISTEN, ADMIN_PUBLISH -> AdminSection.SECTION;
            case WEBHOOK_URL -> WebhookSection.SECTION;
        };
    }
}
