package dev.topoxy.core.tap;

import java.util.Arrays;
import java.util.Objects;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * An API with the versions that kafka-clients knows. {@link ApiKeys} has the same facts behind a hash map and several
 * objects, which cost an event loop with cold caches too much for each request.
 */
record KnownApi(ApiKeys key, short id, short oldestVersion, short latestVersion) {

    private static final @Nullable KnownApi[] BY_ID = new KnownApi
            [Arrays.stream(ApiKeys.values()).mapToInt(api -> api.id).max().orElseThrow() + 1];

    static {
        for (ApiKeys api : ApiKeys.values()) {
            BY_ID[api.id] = new KnownApi(api, api.id, api.oldestVersion(), api.latestVersion());
        }
    }

    static @Nullable KnownApi find(short id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }

    static KnownApi of(ApiKeys api) {
        return Objects.requireNonNull(BY_ID[api.id]);
    }

    boolean has(short version) {
        return version >= oldestVersion && version <= latestVersion;
    }
}
