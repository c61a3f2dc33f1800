package dev.topoxy.core.wire;

import org.apache.kafka.common.protocol.Errors;

/** Error codes for the first response after startup. Loading {@link Errors} would take a tenth of the startup time. */
public final class ErrorCodes {

    public static final short NONE = 0;
    public static final short UNSUPPORTED_VERSION = 35;

    private ErrorCodes() {}
}
