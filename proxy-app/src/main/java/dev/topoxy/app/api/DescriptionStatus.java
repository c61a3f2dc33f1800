package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.Group;

/**
 * Part of the API response about an application: the state of its topology description. This state is known even if
 * monitoring is off. A failed description does not change the application's status, because the application keeps
 * processing.
 *
 * @param reason why the description is in this state; empty if the reason would only repeat the state
 * @param failed see {@link Group#failed()}
 */
public record DescriptionStatus(
        String state,
        @JsonInclude(Include.NON_EMPTY) String reason,
        @JsonInclude(Include.NON_DEFAULT) boolean failed) {

    static DescriptionStatus of(Group group) {
        return new DescriptionStatus(JsonRecords.word(group.state()), unlessObvious(group.reason()), group.failed());
    }

    /**
     * Returns the reason for a group's state, or an empty text if the reason only says that the description is stored.
     */
    public static String unlessObvious(String reason) {
        return reason.equals(DescriptionState.STORED.text()) ? "" : reason;
    }
}
