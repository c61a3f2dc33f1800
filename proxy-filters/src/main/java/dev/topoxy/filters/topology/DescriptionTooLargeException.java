package dev.topoxy.filters.topology;

import java.io.IOException;

/** Thrown when a description needs more heap than one description may use. */
public final class DescriptionTooLargeException extends IOException {

    private static final long serialVersionUID = 1L;

    DescriptionTooLargeException(long maxHeapBytes) {
        super("The topology description takes more than the " + maxHeapBytes
                + " bytes of heap that the proxy can spare for one. Raise -Xmx.");
    }
}
