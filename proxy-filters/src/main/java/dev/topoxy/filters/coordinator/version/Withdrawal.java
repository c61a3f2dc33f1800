package dev.topoxy.filters.coordinator.version;

/**
 * The result of withdrawing a published topology description through the admin API.
 *
 * @param withdrawn false if the group's history did not have the description
 */
public record Withdrawal(boolean withdrawn) {}
