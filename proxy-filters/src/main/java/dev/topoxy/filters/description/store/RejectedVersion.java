package dev.topoxy.filters.description.store;

/**
 * A changed topology that the review of a deployment did not allow to replace the running one, with the reason.
 *
 * @param version its description. The id is {@link org.apache.kafka.common.Uuid#ZERO_UUID}, and
 *     {@link DescriptionVersion#storedAt} is the time of the push.
 * @param reason why it was rejected, with escaped names; cut to {@link #MAX_REASON_CHARS}
 */
public record RejectedVersion(DescriptionVersion version, String reason) {

    /** The limit for the length of {@link #reason}. */
    public static final int MAX_REASON_CHARS = 4_000;

    private static final String ELLIPSIS = "...";

    public RejectedVersion {
        if (reason.length() > MAX_REASON_CHARS) {
            int end = MAX_REASON_CHARS - ELLIPSIS.length();
            reason = reason.substring(0, Character.isLowSurrogate(reason.charAt(end)) ? end - 1 : end) + ELLIPSIS;
        }
    }
}
