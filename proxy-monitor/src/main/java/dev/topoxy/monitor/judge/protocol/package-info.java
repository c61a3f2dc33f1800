/**
 * Says what would stop or change if an application went from the classic protocol to the streams protocol.
 *
 * <p>Besides tasks and internal topics, Kafka 4.4 checks more when a member joins with the streams protocol. This
 * package checks the feature {@code streams.version}, that there are no patterns and no input such as
 * {@code __consumer_offsets}, and that static members have 4.4. It checks {@code group.coordinator.rebalance.protocols}
 * at the group's present coordinator, which otherwise refuses StreamsGroupDescribe.
 *
 * <p>That the group has no classic members is named as a step. {@code group.streams.max.size} and named topologies are
 * named as not checked. A classic application already needs Read on the group, Describe on all topics, which must exist
 * and have legal names, and Create on missing internal topics. Missing client tags only cause a status, which does not
 * stop the member. The remaining checks concern the form of the heartbeat, such as empty ids or a size for a changelog,
 * which Kafka Streams builds itself.
 */
@NullMarked
package dev.topoxy.monitor.judge.protocol;

import org.jspecify.annotations.NullMarked;
