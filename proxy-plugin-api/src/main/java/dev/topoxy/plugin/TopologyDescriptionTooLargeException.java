package dev.topoxy.plugin;

import org.apache.kafka.common.errors.ApiException;

/**
 * Signals that a topology description is larger than the plugin accepts. A {@code TopologyDescriptionStore} then stops
 * asking for the description, until the topology's ID changes or the application restarts.
 */
public class TopologyDescriptionTooLargeException extends ApiException {

    public TopologyDescriptionTooLargeException(String message) {
        super(message);
    }
}
