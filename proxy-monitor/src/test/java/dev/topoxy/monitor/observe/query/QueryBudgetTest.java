package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class QueryBudgetTest {
    private final VirtualTime time = new VirtualTime(Instant.EPOCH);
    private final QueryBudget budget = new QueryBudget(time::nanoTime);

    @Test
    void work_that_overdraws_the_budget_keeps_its_average() {
        for (int second = 0; second < 3_600; second++) {
            if (budget.allows(QueryBudget.Priority.PROXIED)) {
                budget.spend(300);
            }
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(budget.spent() / 3_600.0).isBetween(5.0, 5.2);
    }

    @Test
    void other_groups_leave_queries_for_the_applications_of_the_proxy() {
        while (budget.allows(QueryBudget.Priority.OTHER)) {
            budget.spend(1);
        }
        budget.spend(50);

        assertThat(budget.allows(QueryBudget.Priority.PROXIED)).isTrue();
    }
}
