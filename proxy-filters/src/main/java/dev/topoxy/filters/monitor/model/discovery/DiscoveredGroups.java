package dev.topoxy.filters.monitor.model.discovery;

import dev.topoxy.filters.monitor.observe.offset.GroupFacts;
import java.util.List;
import java.util.Optional;

/** The Streams applications that are only known from the brokers. Thread-safe; no method blocks. */
public interface DiscoveredGroups {

    /** Stands in while discovery is off. */
    DiscoveredGroups NONE = new DiscoveredGroups() {
        @Override
        public List<String> ids() {
            return List.of();
        }

        @Override
        public Optional<DiscoveredGroup> find(String groupId) {
            return Optional.empty();
        }

        @Override
        public GroupFacts offsets(String groupId) {
            return GroupFacts.NONE;
        }

        @Override
        public List<String> gaps() {
            return List.of();
        }
    };

    /** Returns the groups that {@link #find} finds, in no particular order. */
    List<String> ids();

    /** Returns an application, unless proxies know it better. */
    Optional<DiscoveredGroup> find(String groupId);

    GroupFacts offsets(String groupId);

    /** Returns why applications may be missing, each with its fix. Names no group. */
    List<String> gaps();
}
