/**
 * Starts real applications, and the cluster and the proxies around them. Scenarios add only what is particular to them.
 *
 * <pre>{@code
 * try (TestEnvironment environment = new TestEnvironment(KafkaCluster.start(KafkaArtifacts.V4_3))) {
 *     environment.createTopic("orders", 2);
 *     Proxy proxy = environment.newProxy(KafkaBroker.INTERNAL).store("memory").start(config, log);
 *     Map<String, String> settings = Map.of("application.id", "shop", "bootstrap.servers", proxy.bootstrap());
 *     try (StreamsInstance shop = new StreamsInstance(topology, settings, failure -> SHUTDOWN_CLIENT)) {
 *         shop.streams().start();
 *         shop.awaitRunning();
 *         JsonNode details = proxy.api().details("shop");
 *     }
 * }
 * }</pre>
 */
@NullMarked
package dev.topoxy.testkit.harness;

import org.jspecify.annotations.NullMarked;
