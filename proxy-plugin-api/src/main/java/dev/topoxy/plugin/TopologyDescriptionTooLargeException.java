package dev.topoxy.plugin;

import org.apache.kafka.common.errors.ApiException;

/** Signals that a description is larger than the plugin accepts. Members are not asked for it again under this ID. */
public class TopologyDescriptionTooLargeException extends ApiException {

    public TopologyDescriptionTooLargeException(String message) {
        super(message);
    }
}
