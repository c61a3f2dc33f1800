package dev.topoxy.monitor.observe.activity;

import java.time.Duration;

/**
 * The response times of one broker for one application in the last minute. Intended delays do not count: the wait that
 * a Fetch request allows, the wait for a rebalance, and throttling by a quota.
 *
 * @param broker its node id
 * @param address the broker's real host and port, not the proxy address that the client connects to
 * @param responses the number of responses that were measured
 * @param usual the median response time
 * @param oldestOpen for how long the oldest unanswered request has been overdue; zero if there is none
 */
public record BrokerTime(int broker, String address, long responses, Duration usual, Duration oldestOpen) {}
