package dev.topoxy.core.filter;

import java.util.List;

/** A feature that has no filters. It only observes traffic, and cannot change it. */
public interface ObservingFeature extends Feature {

    @Override
    default List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }
}
