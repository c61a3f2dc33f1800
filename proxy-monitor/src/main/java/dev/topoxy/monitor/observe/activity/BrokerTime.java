package dev.topoxy.monitor.observe.activity;

import java.time.Duration;

/**
 * The response times of one broker for one application in the last minute. Intended delays do not count: the wait that
 * a Fetch request allows, the wait for a rebalance, and throttling by a quota.
 *
 * @param broker its node id
 * @param address its own host and port, which are not those that the client connects to
 * @param responses the number of responses that were measured
 * @param usual the median
 * @param oldestOpen how long the oldest request without a response is overdue; zero if there is none
 */
public record BrokerTime(int broker, String address, long responses, Duration usual, Duration oldestOpen) {}
