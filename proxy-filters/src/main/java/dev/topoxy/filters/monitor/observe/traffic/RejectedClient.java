package dev.topoxy.filters.monitor.observe.traffic;

/**
 * A client that a broker has rejected, and that is not known to be a member of a group. Nothing about it is verified
 * except its address: anyone can claim any client id, and any user in a login that fails.
 *
 * @param clientId its client id, without the suffix that Kafka Streams adds for each of its clients
 */
public record RejectedClient(String clientId, Failure failure) {}
