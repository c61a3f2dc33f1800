package dev.topoxy.filters.coordinator.version;

import java.util.Optional;

/**
 * The result of publishing a topology description through the admin API. The description is always stored. This result
 * tells the publisher whether it is already shown as the running topology.
 *
 * @param digest identifies the description
 * @param running whether the description is now shown as the topology of its application
 * @param doubtful whether it is shown although the traffic differs from it in a way that is unusual
 * @param text sentences for the publisher that say whether the description is shown, or when it will be
 */
public record Publication(String digest, boolean running, boolean doubtful, String text) {

    static Publication shown(String digest, Optional<String> doubt) {
        return new Publication(
                digest,
                true,
                doubt.isPresent(),
                "It is shown as the running topology."
                        + doubt.map(clause -> " Check that it is the right one, because " + clause + ".")
                                .orElse(""));
    }

    static Publication ofPushingClients(String digest) {
        return new Publication(digest, false, false, "The clients send their own description, which is shown instead.");
    }

    /**
     * Returns the result for a description that is not shown yet, because its version is not known to be running.
     *
     * @param noticesDeployments whether this proxy will notice when the version starts
     */
    static Publication waiting(String digest, Optional<RunningVersionChoice> running, boolean noticesDeployments) {
        if (!noticesDeployments) {
            return new Publication(
                    digest,
                    false,
                    false,
                    running.flatMap(choice -> choice.conflict(digest))
                                    .map(conflict -> "It does not match what runs: " + conflict + ". ")
                                    .orElse("")
                            + "Without monitoring, this proxy does not notice a deployment. Once this version is deployed,"
                            + " publish it as running.");
        }
        if (running.isEmpty()) {
            return new Publication(digest, false, false, "It is shown when the application connects through Topoxy.");
        }
        String text = running.get()
                .conflict(digest)
                .map(conflict -> "It does not match what runs: " + conflict + ". It is shown when it is deployed.")
                .orElseGet(() -> running.get()
                                .doubt(digest)
                                .map(doubt -> "It may not be what runs: " + doubt + ".")
                                .orElse("It has the same topics as the topology that is shown.")
                        + " It is shown after the next restart, or at once if you publish it as running.");
        return new Publication(digest, false, false, text);
    }
}
