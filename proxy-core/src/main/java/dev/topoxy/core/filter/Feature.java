package dev.topoxy.core.filter;

import java.util.ArrayList;
import java.util.List;

/** Creates the filters of a connection. */
@FunctionalInterface
public interface Feature {

    /** Creates no filters, so that the proxy only rewrites broker addresses. */
    Feature NONE = connection -> List.of();

    /**
     * Returns the filters of a client connection. Called once per connection, on its event loop.
     *
     * @return at most one filter per API
     */
    List<Filter<?, ?>> create(ClientConnection connection);

    /** Returns a factory that creates the filters of this factory and of another one. */
    default Feature and(Feature other) {
        return connection -> {
            List<Filter<?, ?>> all = new ArrayList<>(create(connection));
            all.addAll(other.create(connection));
            return all;
        };
    }
}
