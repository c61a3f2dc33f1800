package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoordinatorCacheTest {

    private final CoordinatorCache cache = new CoordinatorCache();
    private final FindCoordinatorRequest.Builder lookup =
            new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("shop")));

    @BeforeEach
    void lookUp() {
        assertThat(cache.respondTo(lookup, broker -> true, 0)).isEmpty();
        cache.learnFrom(new FindCoordinatorResponse(new FindCoordinatorResponseData()
                .setCoordinators(List.of(new Coordinator().setKey("shop").setNodeId(1)))));
    }

    @Test
    void a_coordinator_that_reports_no_error_is_looked_up_again_after_a_minute() {
        assertThat(cache.respondTo(lookup, broker -> true, 59_000)).isPresent();
        assertThat(cache.respondTo(lookup, broker -> true, 60_000)).isEmpty();
    }

    @Test
    void a_coordinator_that_is_no_longer_in_use_is_looked_up_again_at_once() {
        assertThat(cache.respondTo(lookup, broker -> broker != 1, 1)).isEmpty();
    }
}
