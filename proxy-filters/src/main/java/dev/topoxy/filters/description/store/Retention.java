package dev.topoxy.filters.description.store;

import java.time.Duration;

/**
 * The settings that limit how much a description store keeps of a group.
 *
 * <p>The {@code expiry.ms} and {@code history} of the proxies that relay a group's heartbeats apply at all proxies, so
 * one team's settings do not shorten another team's history. Any proxy can delete an expired group. If the topic has
 * {@code message.timestamp.type=LogAppendTime}, expiry follows the broker's clock.
 *
 * @param expiry the time from the group's last heartbeat until its descriptions are deleted
 * @param history the number of distinct descriptions to keep
 */
public record Retention(Duration expiry, int history) {}
