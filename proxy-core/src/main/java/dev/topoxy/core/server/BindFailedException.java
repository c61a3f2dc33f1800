package dev.topoxy.core.server;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a listener cannot be bound. The message can be shown to the user as is. */
public final class BindFailedException extends IOException {

    private static final long serialVersionUID = 1L;

    BindFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
