package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;

/**
 * The API response with one page of the streams groups of a cluster.
 *
 * @param skipped number of topology descriptions that the search could not read
 * @param shortages a message with the effect and the fix for each memory limit that has been reached
 */
public record GroupList(
        int total,
        int offset,
        int skipped,
        List<GroupState> groups,
        @JsonInclude(Include.NON_EMPTY) List<String> shortages) {}
