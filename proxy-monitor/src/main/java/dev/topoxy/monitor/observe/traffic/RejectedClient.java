package dev.topoxy.monitor.observe.traffic;

import java.util.List;
import java.util.Optional;

/**
 * A client that a broker has rejected, and that is not known to be a member of a group. Only the client's address is
 * verified. Anyone can claim any client id, and a failed login can name any user.
 *
 * @param clientId the client id, without the suffix that Kafka Streams adds for each of its clients
 * @param applicationId the presumed application id, for a Streams client. If a client is listed with several failures,
 *     only the latest entry has this id.
 * @param allFailures all failures that lock the client out, including failures from before it restarted
 */
public record RejectedClient(
        String clientId, Failure failure, Optional<String> applicationId, List<Failure> allFailures) {

    /** Returns whether a client with this id belongs to the same process. */
    public boolean isProcessOf(String otherClientId) {
        return ClientName.of(otherClientId).process().equals(clientId);
    }
}
