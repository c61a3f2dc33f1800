package dev.topoxy.core.filter;

import java.util.List;

/** A {@code Feature} that has no filters, so it can watch traffic but cannot change the traffic. */
public interface ObservingFeature extends Feature {

    @Override
    default List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }
}
