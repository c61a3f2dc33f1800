package dev.topoxy.monitor.testkit;

import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.query.ResponseTimes;
import dev.topoxy.monitor.observe.query.TopicQueries;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Brokers without a connection, whose queries are free. They leave the rarer questions unanswered. */
public interface FakeQueries extends BrokerQueries {

    @Override
    default Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions) {
        return Answers.notAsked();
    }

    @Override
    default Answers<String, RequestedTopics> requestedTopics(Set<String> groups) {
        return Answers.notAsked();
    }

    @Override
    default BrokerQueries within(Duration timeout) {
        return this;
    }

    @Override
    default BrokerQueries separately() {
        return this;
    }

    @Override
    default Set<Integer> runningBrokers() {
        return Set.of();
    }

    /** A connection that is not configured asks nobody. */
    @Override
    default TopicQueries topics() {
        return new AdminQueries(new AdminConnection("main", () -> 0)).topics();
    }

    @Override
    default ResponseTimes responseTimes() {
        return new ResponseTimes(Duration.ZERO, () -> 0);
    }

    /** A day passes between two looks at this budget, so it is always full. */
    @Override
    default QueryBudget budget() {
        AtomicLong nanos = new AtomicLong();
        return new QueryBudget(() -> nanos.addAndGet(Duration.ofDays(1).toNanos()));
    }

    @Override
    default void sawClient(SecurityProtocol protocol) {}

    @Override
    default boolean isConnected() {
        return false;
    }

    @Override
    default void disconnectIfIdle() {}
}
