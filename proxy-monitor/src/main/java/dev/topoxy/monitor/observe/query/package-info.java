/**
 * Sends Topoxy's own queries to the brokers. The callers decide what to ask, and keep the answers.
 *
 * <p>{@link BrokerQueries} and {@link TopicQueries} list the queries, and {@link AdminQueries} sends them with Kafka's
 * admin client. {@link QueryClient} replaces that client's network layer with one that gives slow brokers their time,
 * prefers quick brokers, and limits the size of responses. {@link IsolatedQueries} keeps a group or broker that does
 * not respond from delaying the others, and {@link QueryBudget} limits the rate.
 *
 * <p>{@link Brokers} sends single requests to a chosen broker, which the discovery of applications needs.
 */
@NullMarked
package dev.topoxy.monitor.observe.query;

import org.jspecify.annotations.NullMarked;
