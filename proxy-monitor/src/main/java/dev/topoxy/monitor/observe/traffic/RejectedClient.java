package dev.topoxy.monitor.observe.traffic;

import java.util.List;
import java.util.Optional;

/**
 * A client that a broker has rejected, and that is not known to be a member of a group. Nothing about it is verified
 * except its address: anyone can claim any client id, and any user in a login that fails.
 *
 * @param clientId its client id, without the suffix that Kafka Streams adds for each of its clients
 * @param applicationId the id that a Streams application seems to have. Only its latest entry has one.
 * @param allFailures all that keeps the client out, also in its earlier processes
 */
public record RejectedClient(
        String clientId, Failure failure, Optional<String> applicationId, List<Failure> allFailures) {}
