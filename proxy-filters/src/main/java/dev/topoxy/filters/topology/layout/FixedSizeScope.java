package dev.topoxy.filters.topology.layout;

import java.util.List;
import org.apache.kafka.common.GroupType;

/**
 * Which fixed sizes a group coordinator applies to a join of only repartition topics. That depends on its patch level,
 * which brokers do not reveal. So a prediction is only certain if it holds for each scope.
 */
public enum FixedSizeScope {

    /** Those of all repartition topics, also of unrelated ones. Kafka 4.2.0 to 4.4.0 have this fault. */
    TOPOLOGY,

    /** Those of the joined topics, as a classic leader does. Kafka 4.4.1 has this, and later patches of 4.2 and 4.3. */
    JOIN;

    /** Returns the scopes that can give different layouts of a topology. */
    public static List<FixedSizeScope> relevantTo(TopologyTopics topology, GroupType protocol) {
        boolean isSame = protocol == GroupType.CLASSIC
                || topology.fixedSizes().isEmpty()
                || topology.copartitionGroups().isEmpty();
        return isSame ? List.of(JOIN) : List.of(values());
    }
}
