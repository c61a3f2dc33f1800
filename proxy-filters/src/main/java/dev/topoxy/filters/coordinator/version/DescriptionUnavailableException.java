package dev.topoxy.filters.coordinator.version;

/**
 * Thrown when a stored topology description cannot be read, drawn as a diagram or published. The message is intended
 * for users.
 */
public final class DescriptionUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean temporary;

    /**
     * @param temporary whether the same request may succeed soon
     */
    public DescriptionUnavailableException(String message, boolean temporary) {
        super(message);
        this.temporary = temporary;
    }

    public boolean isTemporary() {
        return temporary;
    }
}
