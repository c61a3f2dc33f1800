package dev.topoxy.monitor.observe.activity;

import java.time.Duration;

/**
 * How long one broker has taken to respond to one application in the last minute. The wait that a fetch asks for, the wait
 * for a rebalance, and the delay of a quota do not count.
 *
 * @param broker its node id
 * @param address its own host and port, which are not those that the client connects to
 * @param responses the number of responses that were measured
 * @param usual the median
 * @param oldestOpen how long the oldest request without a response is overdue; zero if there is none
 */
public record BrokerTime(int broker, String address, long responses, Duration usual, Duration oldestOpen) {}
