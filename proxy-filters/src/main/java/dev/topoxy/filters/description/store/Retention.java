package dev.topoxy.filters.description.store;

import java.time.Duration;

/**
 * The settings that limit how much a description store keeps of a group.
 *
 * @param expiry the time from the group's last heartbeat until its descriptions are deleted
 * @param history the number of distinct descriptions to keep
 */
public record Retention(Duration expiry, int history) {}
