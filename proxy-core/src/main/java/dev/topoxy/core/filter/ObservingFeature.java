package dev.topoxy.core.filter;

import java.util.List;

/** A feature that changes no traffic. */
public interface ObservingFeature extends Feature {

    @Override
    default List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }
}
