package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the messages for invalid configurations. Each message has the position, the key, the value and a suggested
 * fix, and all errors are reported together.
 */
@SuppressWarnings("StringConcatToTextBlock")
class ConfigErrorsTest {
    private static final String SERVERS = "    bootstrap.servers: b:9092\n";

    @TempDir
    Path directory;

    /** An invalid configuration and its errors, without the file name. */
    private record Case(String name, String yaml, List<String> errors) {
        Case(String name, String yaml, String... errors) {
            this(name, yaml, List.of(errors));
        }
    }

    private static final String OPENLINEAGE =
            "clusters:\n  -\n" + SERVERS + "    topology.description:\n      openlineage: ";

    /** Returns a configuration with a store. Its {@code config} begins in line 6, column 22. */
    private static String store(String name, String config) {
        return "clusters:\n  -\n" + SERVERS + "    topology.description:\n"
                + "      group.streams.topology.description.class: " + name + "\n      plugin.config: {" + config
                + "}\n";
    }

    private static final String STORE_CONFIG = "clusters[0].topology.description.plugin.config";

    private static final List<Case> CASES = List.of(
            new Case(
                    "login without a password",
                    "clusters:\n  -\n" + SERVERS + "    upstream: {sasl: {sasl.mechanism: SCRAM-SHA-256}}\n",
                    "4:22: clusters[0].upstream.sasl: SCRAM-SHA-256 needs sasl.username: set it",
                    "4:22: clusters[0].upstream.sasl: SCRAM-SHA-256 needs sasl.password: set it, or sasl.password.file"),
            new Case(
                    "OAUTHBEARER without a token endpoint, and an unknown mechanism",
                    "clusters:\n  - name: a\n" + SERVERS + "    upstream: {sasl: {sasl.mechanism: OAUTHBEARER,"
                            + " sasl.oauthbearer.client.credentials.client.id: me}}\n"
                            + "  - name: b\n    listen: 127.0.0.1:29092\n" + SERVERS
                            + "    upstream: {sasl: {sasl.mechanism: GSSAPI}}\n",
                    "4:22: clusters[0].upstream.sasl: OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url: set it",
                    "4:22: clusters[0].upstream.sasl: OAUTHBEARER needs"
                            + " sasl.oauthbearer.client.credentials.client.secret: set it, or"
                            + " sasl.oauthbearer.client.credentials.client.secret.file",
                    "8:39: clusters[1].upstream.sasl.sasl.mechanism: 'GSSAPI' is invalid: use one of PLAIN,"
                            + " SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER"),
            new Case(
                    "a callback handler for another mechanism",
                    "clusters:\n  -\n" + SERVERS + "    upstream: {sasl: {sasl.mechanism: PLAIN,"
                            + " sasl.login.callback.handler.class: a.B}}\n",
                    "4:81: clusters[0].upstream.sasl.sasl.login.callback.handler.class: requires sasl.mechanism"
                            + " OAUTHBEARER and cannot be combined with sasl.oauthbearer.token.endpoint.url: change these"
                            + " settings, or remove this one"),
            new Case(
                    "tls without a key",
                    "clusters:\n  -\n" + SERVERS + "    tls: {ssl.client.auth: none}\n",
                    "4:10: clusters[0].tls: has no private key: set ssl.keystore.location, or"
                            + " ssl.certificate.location and ssl.key.location"),
            new Case(
                    "missing key file, and a certificate without a key",
                    "clusters:\n  -\n" + SERVERS + "    tls: {ssl.certificate.location: /no/tls.crt}\n",
                    "4:37: clusters[0].tls.ssl.certificate.location: '/no/tls.crt' is not a readable file: check"
                            + " the path and its permissions",
                    "4:37: clusters[0].tls.ssl.certificate.location: needs one private key per certificate: set the"
                            + " same number of files in ssl.certificate.location and ssl.key.location"),
            new Case(
                    "client certificates without a trusted CA",
                    "clusters:\n  -\n" + SERVERS
                            + "    tls: {ssl.client.auth: required, ssl.keystore.location: /proc/self/cmdline}\n",
                    "4:28: clusters[0].tls.ssl.client.auth: requests client certificates, but has no CA to verify"
                            + " them: set ssl.truststore.location"),
            new Case(
                    "password and password file",
                    "clusters:\n  -\n" + SERVERS + "    upstream: {tls: {ssl.key.password: geheim,"
                            + " ssl.key.password.file: /proc/self/cmdline}}\n",
                    "4:71: clusters[0].upstream.tls.ssl.key.password.file: cannot be combined with"
                            + " ssl.key.password: remove one of them"),
            new Case(
                    "outdated TLS version, and invalid mapping rules",
                    "clusters:\n  -\n" + SERVERS + "    tls: {ssl.enabled.protocols: 'TLSv1.2,TLSv1.1',"
                            + " ssl.keystore.location: /proc/self/cmdline, ssl.principal.mapping.rules: nonsense}\n",
                    "4:34: clusters[0].tls.ssl.enabled.protocols: 'TLSv1.1' is invalid: use one of TLSv1.2, TLSv1.3",
                    "4:125: clusters[0].tls.ssl.principal.mapping.rules: 'nonsense' is not a list of rules: write DEFAULT,"
                            + " or rules like RULE:^CN=([^,]+),.*$/$1/"),
            new Case(
                    "host names without TLS, with an IP address as listener",
                    "clusters:\n  -\n" + SERVERS + "    brokers: {hosts: b-$(nodeId).example.com}\n",
                    "3:5: clusters[0].listen: '127.0.0.1:19092' is an IP address, but brokers.hosts requires a host"
                            + " name: set advertised to a name such as kafka.example.com:19092",
                    "4:22: clusters[0].brokers.hosts: requires TLS, because clients send the host name only with"
                            + " TLS: add the section tls, or set ports instead"),
            new Case(
                    "host names without the node id, together with ports",
                    "clusters:\n  -\n" + SERVERS + "    brokers: {hosts: b.example.com, ports: 19093-19095}\n",
                    "4:22: clusters[0].brokers.hosts: 'b.example.com' is not a host name with $(nodeId) in its first part:"
                            + " write one like broker-$(nodeId).example.com"),
            new Case(
                    "trusted subnets without the PROXY protocol",
                    "clusters:\n  -\n" + SERVERS + "    proxy.protocol.trusted: [10.0.0.0/8, 10.0.0.0/99]\n",
                    "4:29: clusters[0].proxy.protocol.trusted: requires proxy.protocol: set that to allowed or"
                            + " required, or remove this setting",
                    "4:42: clusters[0].proxy.protocol.trusted: '10.0.0.0/99' is not a subnet: write one like 10.0.0.0/8 or"
                            + " an address like 10.1.2.3"),
            new Case(
                    "invalid cluster name, reported once",
                    "clusters:\n  - name: my cluster\n" + SERVERS,
                    "2:11: clusters[0].name: 'my cluster' is not a name: write up to 100 letters, digits, '.', '_' or '-'"),
            new Case(
                    "unknown store",
                    store("memroy", ""),
                    "5:49: clusters[0].topology.description.group.streams.topology.description.class: 'memroy' is not a"
                            + " plugin: write file, kafka, memory, none or a class name"),
            new Case(
                    "store name with a capital letter",
                    store("Kafka", ""),
                    "5:49: clusters[0].topology.description.group.streams.topology.description.class: 'Kafka' is not a"
                            + " plugin: write file, kafka, memory, none or a class name"),
            new Case(
                    "typo in a key of a store",
                    store("file", "directory: d, histroy: 5"),
                    "6:37: " + STORE_CONFIG + ".histroy: is not a setting of the file store: did you mean history?"),
            new Case(
                    "key of another store",
                    store("memory", "partitions: 5"),
                    "6:23: " + STORE_CONFIG + ".partitions: is not a setting of the memory store: the settings here are"
                            + " push.timeout.ms, push.backoff.ms, push.backoff.max.ms, push.backoff.jitter, expiry.ms,"
                            + " max.bytes, history"),
            new Case(
                    "typo in a key of a Kafka client",
                    store("kafka", "client.securty.protocol: SSL"),
                    "6:23: " + STORE_CONFIG + ".client.securty.protocol: is not a setting of the kafka store: did you"
                            + " mean client.security.protocol?"),
            new Case(
                    "invalid value of a store",
                    store("kafka", "history: many"),
                    "6:32: " + STORE_CONFIG + ".history: 'many' is not valid: Not a number of type INT"),
            new Case(
                    "invalid value of a Kafka client",
                    store("kafka", "producer.retries: -3"),
                    "6:41: " + STORE_CONFIG + ".producer.retries: '-3' is not valid: Value must be at least 0"),
            new Case(
                    "contradicting values of a store",
                    store("memory", "push.backoff.ms: 5000, push.backoff.max.ms: 10"),
                    "6:22: " + STORE_CONFIG + ": Invalid value 10 for configuration push.backoff.max.ms: is less than"
                            + " push.backoff.ms = 5000"),
            new Case(
                    "value of a store that is out of range",
                    store("kafka", "replication.factor: 0"),
                    "6:22: " + STORE_CONFIG
                            + ": Invalid value 0 for configuration replication.factor: must be -1 or at least 1"),
            new Case(
                    "TLS of the admin server without a key, and with a setting that only clusters have",
                    "admin: {tls: {ssl.principal.mapping.rules: DEFAULT}}\nclusters:\n  -\n" + SERVERS,
                    "1:14: admin.tls: has no private key: set ssl.keystore.location, or ssl.certificate.location"
                            + " and ssl.key.location",
                    "1:15: admin.tls.ssl.principal.mapping.rules: is in the wrong section: move it to clusters[].tls"),
            new Case(
                    "admin server without authentication",
                    "admin: {listen: '0.0.0.0:9190'}\nclusters:\n  -\n" + SERVERS,
                    "1:17: admin.listen: '0.0.0.0:9190' can be reached from other machines, but no token is set:"
                            + " set admin.token, listen on 127.0.0.1, or set admin.insecure: true if access is restricted in"
                            + " another way"),
            new Case(
                    "short token, which must not be printed",
                    "admin: {token: secret}\nclusters:\n  -\n" + SERVERS,
                    "1:16: admin.token: is shorter than 16 characters and could be guessed: create a token with"
                            + " 'openssl rand -hex 32'"),
            new Case(
                    "invalid boolean",
                    "admin: {insecure: maybe}\nclusters:\n  -\n" + SERVERS,
                    "1:19: admin.insecure: 'maybe' is neither true nor false"),
            new Case(
                    "invalid value of admin.open",
                    "admin: {open: all}\nclusters:\n  -\n" + SERVERS,
                    "1:15: admin.open: 'all' is invalid: use one of nothing, health, metrics"),
            new Case(
                    "not a host name",
                    "admin: {allowed.hosts: 'a,b c'}\nclusters:\n  -\n" + SERVERS,
                    "1:24: admin.allowed.hosts: 'b c' is not a host name"),
            new Case(
                    "same port for clients and for the admin server",
                    "admin: {listen: '127.0.0.1:19092'}\nclusters:\n  -\n" + SERVERS,
                    "4:5: clusters[0].listen: uses 127.0.0.1 ports 19092-19153, which includes the address of the"
                            + " admin server, 127.0.0.1:19092: change one of them, or set admin.listen: none"),
            new Case(
                    "lineage without a URL",
                    OPENLINEAGE + "{queue: 3}\n",
                    "5:20: clusters[0].topology.description.openlineage: url is missing: write an http or https URL"),
            new Case(
                    "lineage with an invalid URL",
                    OPENLINEAGE + "{url: 'ftp://u:pw@x_y/'}\n",
                    "5:26: clusters[0].topology.description.openlineage.url: is not an http or https URL: write one like"
                            + " https://catalog.example/api/v1/lineage"),
            new Case(
                    "password in the URL of the data catalog",
                    OPENLINEAGE + "{url: 'https://u:pw@host/'}\n",
                    "5:26: clusters[0].topology.description.openlineage.url: contains a user name or password: set token"
                            + " instead"),
            new Case(
                    "token with a line break, which must not be printed",
                    OPENLINEAGE + "{url: 'https://host/', token: \"a\\nb: c\"}\n",
                    "5:50: clusters[0].topology.description.openlineage.token: is not a bearer token: use only ASCII"
                            + " characters, without spaces or line breaks"),
            new Case(
                    "lineage without descriptions",
                    OPENLINEAGE + "{url: 'https://host/'}\n      group.streams.topology.description.class: none\n",
                    "5:20: clusters[0].topology.description.openlineage: requires a store: set"
                            + " group.streams.topology.description.class to a store such as memory, or remove this section"),
            new Case(
                    "not a port range",
                    "clusters:\n  - name: main\n" + SERVERS + "    brokers:\n      ports: abc\n",
                    "5:14: clusters[0].brokers.ports: 'abc' is not a port range: write first-last, like 19093-19153"),
            new Case(
                    "reversed range",
                    "clusters:\n  - brokers: {ports: 19100-19093}\n" + SERVERS,
                    "2:22: clusters[0].brokers.ports: '19100-19093' is not in ascending order: write the lower port"
                            + " first"),
            new Case(
                    "port above 65535",
                    "clusters:\n  - brokers: {ports: 19100-70000}\n" + SERVERS,
                    "2:22: clusters[0].brokers.ports: '70000' is not a port: write a number from 1 to 65535"),
            new Case(
                    "unknown key that resembles another one",
                    "clusters:\n  - bootstrap.server: b:9092\n" + SERVERS,
                    "2:5: clusters[0].bootstrap.server: is unknown: did you mean bootstrap.servers?"),
            new Case(
                    "unknown key that is the end of another one",
                    "clusters:\n  -\n" + SERVERS + "    topology.description:\n      max.bytes: 1\n",
                    "5:7: clusters[0].topology.description.max.bytes: is unknown: did you mean"
                            + " group.streams.topology.description.max.bytes?"),
            new Case(
                    "key in the wrong map",
                    "clusters:\n  -\n" + SERVERS + "    connect.timeout.ms: 1\n",
                    "4:5: clusters[0].connect.timeout.ms: is in the wrong section: move it to the top level of the"
                            + " file"),
            new Case(
                    "unknown key that resembles no other",
                    "clusters:\n  -\n" + SERVERS + "    brokers: {zzzzzz: 1}\n",
                    "4:15: clusters[0].brokers.zzzzzz: is unknown: the settings here are ports, node.id.first, hosts"),
            new Case(
                    "duplicate key",
                    "clusters:\n  - listen: a:1\n    listen: a:1\n" + SERVERS,
                    "3:5: clusters[0].listen: is already set at FILE:2:5: remove one"),
            new Case(
                    "missing servers",
                    "clusters:\n  - name: main\n",
                    "2:5: clusters[0]: bootstrap.servers is missing: write host:port, or several, as a list or"
                            + " separated by commas"),
            new Case(
                    "missing clusters",
                    "event.loop.threads: 1\n",
                    "1:1: clusters: is missing: list at least one cluster"),
            new Case(
                    "clusters is a map",
                    "clusters:\n  bootstrap.servers: b:9092\n",
                    "2:3: clusters: is not a list of clusters: begin each cluster with a dash, like"
                            + " '- bootstrap.servers: broker1:9092'"),
            new Case(
                    "cluster is a string",
                    "clusters:\n  - main\n",
                    "2:5: clusters[0]: is a single value: write a map of name, bootstrap.servers, listen, advertised,"
                            + " max.connections, topology.changes, topology.changes.groups, topology.changes.timeout.ms,"
                            + " proxy.protocol, proxy.protocol.trusted, brokers, tls, upstream, topology.description,"
                            + " telemetry"),
            new Case(
                    "no value",
                    "clusters:\n  - listen:\n" + SERVERS,
                    "2:12: clusters[0].listen: has no value: write host:port, or remove the setting"),
            new Case(
                    "list instead of a string",
                    "clusters:\n  - listen: [a]\n" + SERVERS,
                    "2:13: clusters[0].listen: is a list: write host:port"),
            new Case(
                    "not host:port",
                    "clusters:\n  - listen: localhost\n" + SERVERS,
                    "2:13: clusters[0].listen: 'localhost' is not host:port: write host:port, like broker1:9092"),
            new Case(
                    "one invalid server among valid ones",
                    "clusters:\n  - bootstrap.servers: [a:1, 'b:x']\n",
                    "2:30: clusters[0].bootstrap.servers: 'b:x': the port is not a number from 0 to 65535: write"
                            + " host:port, like broker1:9092"),
            new Case(
                    "servers that are only commas",
                    "clusters:\n  - bootstrap.servers: ' , '\n",
                    "2:24: clusters[0].bootstrap.servers: is empty: write host:port, like broker1:9092"),
            new Case(
                    "empty list",
                    "clusters:\n  - proxy.protocol: allowed\n    proxy.protocol.trusted: []\n" + SERVERS,
                    "3:29: clusters[0].proxy.protocol.trusted: is an empty list: write subnets like 10.0.0.0/8, or"
                            + " remove the setting"),
            new Case(
                    "port 0",
                    "clusters:\n  - listen: a:0\n" + SERVERS,
                    "2:13: clusters[0].listen: 'a:0': port 0 is not allowed: write 1 to 65535"),
            new Case(
                    "control characters are escaped",
                    "clusters:\n  - listen: \"a\\e[31m:1\"\n" + SERVERS,
                    "2:13: clusters[0].listen: 'a\\u001b[31m:1': 'a\\u001b[31m' is not a host name"),
            new Case(
                    "wildcard without advertised",
                    "clusters:\n  - listen: 0.0.0.0:19092\n" + SERVERS,
                    "2:13: clusters[0].listen: '0.0.0.0:19092' is a wildcard address, which clients cannot connect"
                            + " to: set advertised to the host:port that clients connect to"),
            new Case(
                    "wildcard of IPv6 without advertised",
                    "clusters:\n  - listen: '[::]:19092'\n" + SERVERS,
                    "2:13: clusters[0].listen: '[::]:19092' is a wildcard address, which clients cannot connect to:"
                            + " set advertised to the host:port that clients connect to"),
            new Case(
                    "wildcard as advertised address",
                    "clusters:\n  - advertised: 0.0.0.0:19092\n" + SERVERS,
                    "2:17: clusters[0].advertised: '0.0.0.0:19092' is a wildcard address, which clients cannot"
                            + " connect to: set the host:port that clients connect to"),
            new Case(
                    "automatic ports above 65535",
                    "clusters:\n  - listen: a:65500\n" + SERVERS,
                    "2:13: clusters[0].listen: the 61 ports after 65500 exceed 65535: choose a lower port, or set"
                            + " brokers.ports"),
            new Case(
                    "advertised ports above 65535",
                    "clusters:\n  - advertised: a:65530\n" + SERVERS,
                    "2:17: clusters[0].advertised: shifts the ports of the brokers by 46438, like the port of"
                            + " listen, to 65531-65591: choose ports so that all stay within 1-65535"),
            new Case(
                    "port range contains the listener",
                    "clusters:\n  - listen: a:19093\n    brokers: {ports: 19090-19099}\n" + SERVERS,
                    "3:22: clusters[0].brokers.ports: contain port 19093, which listen uses: choose other ports"),
            new Case(
                    "first node id without a range",
                    "clusters:\n  - brokers: {node.id.first: 3}\n" + SERVERS,
                    "2:30: clusters[0].brokers.node.id.first: requires a range of ports: set ports to a range such"
                            + " as 19093-19153, or remove this setting"),
            new Case(
                    "first node id together with a map of ports",
                    "clusters:\n  - brokers: {ports: {1: 19093}, node.id.first: 3}\n" + SERVERS,
                    "2:49: clusters[0].brokers.node.id.first: requires a range of ports: set ports to a range such"
                            + " as 19093-19153, or remove this setting"),
            new Case(
                    "invalid entries in a map of ports",
                    "clusters:\n  - brokers: {ports: {a: 19093, 1: 7, 2: 7, 3: x}}\n" + SERVERS,
                    "2:23: clusters[0].brokers.ports.a: 'a' is not a node id: write a number from 0 to 2147483647",
                    "2:42: clusters[0].brokers.ports.2: port 7 is already used for another node",
                    "2:48: clusters[0].brokers.ports.3: 'x' is not a port: write a number from 1 to 65535"),
            new Case(
                    "both names of the plugin",
                    "clusters:\n  - topology.description:\n"
                            + "      group.streams.topology.description.class: memory\n"
                            + "      group.streams.topology.description.plugin.class: a.B\n" + SERVERS,
                    "4:56: clusters[0].topology.description.group.streams.topology.description.plugin.class: 'a.B'"
                            + " differs from group.streams.topology.description.class 'memory': both are names of the same"
                            + " setting, remove one"),
            new Case(
                    "invalid class name",
                    "clusters:\n  - topology.description: {group.streams.topology.description.class: 'a b'}\n"
                            + SERVERS,
                    "2:70: clusters[0].topology.description.group.streams.topology.description.class: 'a b' is not a"
                            + " plugin: write file, kafka, memory, none or a class name"),
            new Case(
                    "invalid value of an enumeration",
                    "clusters:\n  - topology.description: {native: sometimes}\n" + SERVERS,
                    "2:36: clusters[0].topology.description.native: 'sometimes' is invalid: use one of auto,"
                            + " always-proxy, never"),
            new Case(
                    "negative size, duration with unit",
                    "connect.timeout.ms: 10s\nclusters:\n  - topology.description:"
                            + " {group.streams.topology.description.max.bytes: -1}\n" + SERVERS,
                    "1:21: connect.timeout.ms: '10s' is not a number of milliseconds: write a number from 1 to 3600000",
                    "3:74: clusters[0].topology.description.group.streams.topology.description.max.bytes: '-1' is not a"
                            + " size in bytes: write a number from 0 to 2147483647"),
            new Case(
                    "invalid shutdown delay and deadline",
                    "shutdown.delay.ms: -1\nshutdown.deadline.ms: never\nclusters:\n  -\n" + SERVERS,
                    "1:20: shutdown.delay.ms: '-1' is not a number of milliseconds: write a number from 0 to 3600000",
                    "2:23: shutdown.deadline.ms: 'never' is not a number of milliseconds: write a number from 0 to"
                            + " 3600000"),
            new Case(
                    "invalid limits",
                    "limits: {max.connections: -1, max.connections.per.ip: few, max.in.flight.requests.per.connection: 0,\n"
                            + "  queued.max.request.bytes: 0, request.stall.timeout.ms: 0, connections.max.idle.ms: -1}\n"
                            + "clusters:\n  - max.connections: -5\n" + SERVERS,
                    "1:27: limits.max.connections: '-1' is not a number of connections: write a number from 0 to 2147483647",
                    "1:55: limits.max.connections.per.ip: 'few' is not a number of connections: write a number from 0 to"
                            + " 2147483647",
                    "1:99: limits.max.in.flight.requests.per.connection: '0' is not a number of requests: write a number"
                            + " from 1 to 1000000",
                    "2:29: limits.queued.max.request.bytes: '0' is not a size in bytes: write a number from 1 to"
                            + " 2147483647",
                    "2:58: limits.request.stall.timeout.ms: '0' is not a number of milliseconds: write a number from 1 to"
                            + " 3600000",
                    "2:86: limits.connections.max.idle.ms: '-1' is not a number of milliseconds: write a number from 0 to"
                            + " 2147483647",
                    "4:22: clusters[0].max.connections: '-5' is not a number of connections: write a number from 0 to"
                            + " 2147483647"),
            new Case(
                    "invalid TCP keep-alive settings",
                    "tcp: {keepalive.idle.ms: 1, keepalive.interval.ms: 0, keepalive.count: 128,\n"
                            + "  broker.user.timeout.ms: -1, client.user.timeout.ms: 9999999}\nclusters:\n  -\n"
                            + SERVERS,
                    "1:26: tcp.keepalive.idle.ms: '1' is not a number of milliseconds: write a number from 1000 to 3600000",
                    "1:52: tcp.keepalive.interval.ms: '0' is not a number of milliseconds: write a number from 1000 to"
                            + " 3600000",
                    "1:72: tcp.keepalive.count: '128' is not a number of probes: write a number from 1 to 127",
                    "2:27: tcp.broker.user.timeout.ms: '-1' is not a number of milliseconds: write a number from 0 to"
                            + " 3600000",
                    "2:55: tcp.client.user.timeout.ms: '9999999' is not a number of milliseconds: write a number from 0 to"
                            + " 3600000"),
            new Case(
                    "plugin configuration is not flat",
                    "clusters:\n  - topology.description: {plugin.config: {history: [1]}}\n" + SERVERS,
                    "2:53: clusters[0].topology.description.plugin.config.history: is a list: write text"),
            new Case(
                    "unset variable",
                    "clusters:\n  - listen: a:${NO_PORT}\n" + SERVERS,
                    "2:13: clusters[0].listen: environment variable NO_PORT is not set: set it, or write"
                            + " ${NO_PORT:-default}"),
            new Case(
                    "overlapping clusters",
                    "clusters:\n  - {name: a, bootstrap.servers: 'x:1', listen: 'localhost:19092'}\n"
                            + "  - {name: b, bootstrap.servers: 'y:1', listen: '127.0.0.1:19100'}\n",
                    "3:49: clusters[1].listen: cluster 'b' uses 127.0.0.1 ports 19100-19161, which overlaps cluster"
                            + " 'a' on localhost ports 19092-19153: change the ports of one of them"),
            new Case(
                    "several clusters without names",
                    "clusters:\n  - {bootstrap.servers: 'x:1', listen: 'a:1000'}\n"
                            + "  - {name: b, bootstrap.servers: 'y:1', listen: 'a:2000'}\n",
                    "2:5: clusters[0]: name is missing: it is required if there are several clusters"),
            new Case(
                    "the same name twice",
                    "clusters:\n  - {name: b, bootstrap.servers: 'x:1', listen: 'a:1000'}\n"
                            + "  - {name: b, bootstrap.servers: 'y:1', listen: 'a:2000'}\n",
                    "3:12: clusters[1].name: 'b' is already the name of clusters[0]: choose another name"),
            new Case(
                    "bootstrap server that is the proxy under another name",
                    "clusters:\n  - listen: 0.0.0.0:9092\n    advertised: a:9092\n    bootstrap.servers: localhost:9092\n",
                    "4:24: clusters[0].bootstrap.servers: 'localhost:9092' is the address of the proxy: set the addresses"
                            + " of the brokers, or change listen"),
            new Case(
                    "bootstrap server that is the proxy",
                    "clusters:\n  - listen: a:19092\n    bootstrap.servers: [b:9092, A:19092]\n",
                    "3:24: clusters[0].bootstrap.servers: 'A:19092' is the address of the proxy: set the addresses"
                            + " of the brokers, or change listen"),
            new Case(
                    "many errors in the order of the file",
                    "nonsense: 1\nclusters:\n  - listen: x\n    bootstrap.servers: y\nevent.loop.threads: many\n",
                    "1:1: nonsense: is unknown: the settings here are socket.request.max.bytes, connect.timeout.ms,"
                            + " handshake.timeout.ms, event.loop.threads, shutdown.delay.ms, shutdown.deadline.ms, admin,"
                            + " limits, tcp, clusters",
                    "3:13: clusters[0].listen: 'x' is not host:port: write host:port, like broker1:9092",
                    "4:24: clusters[0].bootstrap.servers: 'y' is not host:port: write host:port, like broker1:9092",
                    "5:21: event.loop.threads: 'many' is not a number of threads: write a number from 0 to 1024"));

    @TestFactory
    List<DynamicTest> errors_contain_position_setting_value_and_solution() {
        return CASES.stream()
                .map(example -> DynamicTest.dynamicTest(
                        example.name(),
                        () -> assertThat(errors(example.yaml())).containsExactlyElementsOf(example.errors())))
                .toList();
    }

    @Test
    void a_setting_that_is_written_as_a_path_is_shown_as_nested_yaml() throws IOException {
        assertThat(errors("admin.listen: none\ntelemetry.enabled: false\nclusters:\n  - upstream.tls: {}\n" + SERVERS))
                .containsExactly(
                        "1:1: admin.listen: must be nested: write admin: {listen: ...}",
                        "2:1: telemetry.enabled: is in the wrong section: move it to clusters[]",
                        "4:5: clusters[0].upstream.tls: must be nested: write upstream: {tls: ...}");
    }

    @Test
    void a_misplaced_setting_is_reported_with_the_nearest_sections_that_accept_it() throws IOException {
        assertThat(errors("clusters:\n  - ssl.truststore.location: ca.pem\n" + SERVERS))
                .containsExactly("2:5: clusters[0].ssl.truststore.location: is in the wrong section: move it to"
                        + " clusters[].tls or clusters[].upstream.tls");
    }

    @Test
    void a_default_cannot_contain_another_variable() throws IOException {
        assertThat(errors("admin:\n  token: ${TOKEN:-${ANOTHER_ADMIN_TOKEN}}\nclusters:\n  -\n" + SERVERS))
                .containsExactly("2:10: admin.token: the default of TOKEN contains a variable: write a fixed value");
    }

    @Test
    void an_empty_user_name_and_unused_login_options_are_errors() throws IOException {
        assertThat(errors("""
                        clusters:
                          - bootstrap.servers: b:9092
                            upstream:
                              sasl:
                                sasl.mechanism: PLAIN
                                sasl.username: ${KAFKA_USER:-}
                                sasl.password: secret
                                sasl.jaas.config: Module required;
                        """))
                .containsExactly(
                        "6:24: clusters[0].upstream.sasl.sasl.username: '' is empty: write a value",
                        "8:27: clusters[0].upstream.sasl.sasl.jaas.config: requires sasl.login.callback.handler.class:"
                                + " set that, or remove this setting");
    }

    @Test
    void addresses_that_other_programs_accept_are_rejected_with_the_reason() throws IOException {
        assertThat(errors("clusters:\n  - bootstrap.servers: SASL_SSL://b:9092\n"
                        + "    telemetry: {otlp: {url: 'http://otel_collector:4318'}}\n"))
                .containsExactly(
                        "2:24: clusters[0].bootstrap.servers: 'SASL_SSL://b:9092' starts with a protocol: write only"
                                + " host:port, like broker1:9092",
                        "3:29: clusters[0].telemetry.otlp.url: has '_' in its host name, which Java does not allow: use"
                                + " another name");
    }

    @Test
    void a_missing_plugins_directory_is_an_error_only_if_it_was_configured() throws IOException {
        assertThat(errors("clusters:\n  - topology.description: {plugins.directory: nowhere}\n" + SERVERS))
                .containsExactly("2:47: clusters[0].topology.description.plugins.directory: '"
                        + directory.resolve("nowhere")
                        + "' is not a directory: create it, or set the directory that contains the plugins");
    }

    private List<String> errors(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("topoxy.yaml"), yaml);
        ConfigLoader loader = new ConfigLoader(directory, Map.of());
        InvalidConfigException invalid =
                catchThrowableOfType(InvalidConfigException.class, () -> loader.fromFile(file));
        assertThat(invalid).as("accepted:\n%s", yaml).isNotNull();
        return invalid.errors().stream()
                .map(fault -> fault.substring(file.toString().length() + 1).replace(file.toString(), "FILE"))
                .toList();
    }
}
