package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.description.plugin.PushFailedException;

/** Rejects a pushed topology description that is larger than {@link TopologyDescriptionSettings#maxBytes}. */
final class PushSizeCheck {

    private final TopologyDescriptionFilters descriptions;

    PushSizeCheck(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
    }

    /**
     * Throws the error for the client if the description is too large. If the sender is a member with the group's
     * current topology, the proxy also stops asking the group for that description.
     */
    void check(PushHeader push, Call call) {
        int maxBytes = descriptions.settings().maxBytes();
        int bytes = push.descriptionBytes().getAsInt();
        if (maxBytes <= 0 || bytes <= maxBytes) {
            return;
        }
        // Only a member's push counts. Otherwise any client could stop the proxy from asking the real members.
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

    /**
     * Returns the size of the largest request that can contain a description within the limit. The size allows for ids
     * of the maximum length.
     */
    static int maxRequestBytes(TopologyDescriptionSettings settings) {
        return settings.maxBytes() <= 0
                ? Integer.MAX_VALUE
                : (int) Math.min(Integer.MAX_VALUE, (long) settings.maxBytes() + PushHeader.MAX_OTHER_BYTES);
    }
}
