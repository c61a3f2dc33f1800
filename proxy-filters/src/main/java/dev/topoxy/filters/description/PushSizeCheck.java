package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.description.plugin.PushFailedException;

/** Rejects a pushed topology description that is larger than {@link TopologyDescriptionSettings#maxBytes}. */
final class PushSizeCheck {

    private final TopologyDescriptionFilters descriptions;

    PushSizeCheck(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
    }

    /** Throws the error for the client if the description is too large. The group is then not asked for it again. */
    void check(PushHeader push, Call call) {
        int maxBytes = descriptions.settings().maxBytes();
        int bytes = push.descriptionBytes().getAsInt();
        if (maxBytes <= 0 || bytes <= maxBytes) {
            return;
        }
        // Other clients must not prevent the members from being asked.
        if (descriptions.member(push, call).isPresent()) {
            descriptions
                    .groups()
                    .current(push.groupId())
                    .filter(current -> current.epoch() == push.epoch())
                    .ifPresent(current -> descriptions.pushRequests().tooLarge(current, push.memberId()));
        }
        throw new PushFailedException(
                PushFailedException.Reason.TOO_LARGE,
                "The topology description of " + bytes + " bytes is larger than the " + maxBytes + " bytes that "
                        + TopologyDescriptionSettings.MAX_BYTES_NAME + " allows.");
    }

    /** Returns the size above which a request cannot contain an acceptable description, whatever the length of its ids. */
    static int maxRequestBytes(TopologyDescriptionSettings settings) {
        return settings.maxBytes() <= 0
                ? Integer.MAX_VALUE
                : (int) Math.min(Integer.MAX_VALUE, (long) settings.maxBytes() + PushHeader.MAX_OTHER_BYTES);
    }
}
