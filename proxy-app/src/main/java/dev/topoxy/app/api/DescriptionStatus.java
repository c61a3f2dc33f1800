package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.Group;

/**
 * The state of an application's topology description. It comes from the coordinator, so it is known without monitoring.
 * A failure does not change the status of the application, which keeps processing.
 *
 * @param reason empty if it would only repeat the state
 * @param failed see {@link Group#failed()}
 */
public record DescriptionStatus(
        String state,
        @JsonInclude(Include.NON_EMPTY) String reason,
        @JsonInclude(Include.NON_DEFAULT) boolean failed) {

    static DescriptionStatus of(Group group) {
        return new DescriptionStatus(JsonRecords.word(group.state()), unlessObvious(group.reason()), group.failed());
    }

    /** Returns the reason for a group's state, or an empty text if it only says that the description is stored. */
    public static String unlessObvious(String reason) {
        return reason.equals(DescriptionState.STORED.text()) ? "" : reason;
    }
}
