package dev.topoxy.filters.coordinator.version;

/**
 * The result of withdrawing a published topology description through the admin API.
 *
 * @param withdrawn false if the group's history did not have the description
 * @param remains whether the history still has the description, because it was published more than once
 */
public record Withdrawal(boolean withdrawn, boolean remains) {}
