package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.support.KafkaAccess;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class TopicSetupTest {

    private static final String TOPIC = "descriptions";
    private static final Uuid ID = new Uuid(1, 1);

    @Test
    void a_topic_that_another_client_has_just_created_is_used() throws Exception {
        assertThat(outrunBy("compact").ensure()).isEqualTo(ID);
    }

    @Test
    void a_topic_that_another_client_has_just_created_without_compaction_is_rejected() {
        assertThatThrownBy(outrunBy("delete")::ensure)
                .isInstanceOf(TopicUnusableException.class)
                .hasMessageContaining("has cleanup.policy=delete");
    }

    /** Returns a setup whose topic appears with this cleanup policy after it was first looked for. */
    private static TopicSetup outrunBy(String policy) {
        var topic = new TopicDescription(TOPIC, false, List.of(), Set.of(AclOperation.READ, AclOperation.WRITE), ID);
        Queue<KafkaFuture<TopicDescription>> descriptions = new ArrayDeque<>(
                List.of(failed(new UnknownTopicOrPartitionException()), KafkaFuture.completedFuture(topic)));
        var config = new Config(List.of(
                new ConfigEntry("cleanup.policy", policy), new ConfigEntry("compression.type", "uncompressed")));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        InvocationHandler cluster = (admin, method, arguments) -> switch (method.getName()) {
            case "describeTopics" -> new DescribeTopicsResult(null, Map.of(TOPIC, descriptions.remove())) {};
            case "createTopics" -> new CreateTopicsResult(Map.of(TOPIC, failed(new TopicExistsException(TOPIC)))) {};
            case "describeConfigs" ->
                new DescribeConfigsResult(Map.of(resource, KafkaFuture.completedFuture(config))) {};
            default -> throw new UnsupportedOperationException(method.getName());
        };
        return new TopicSetup(
                (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, cluster),
                TopicSettings.of(Map.of("topic", TOPIC), KafkaAccess.plain("127.0.0.1:1")));
    }

    private static <T> KafkaFuture<T> failed(Exception failure) {
        var future = new KafkaFutureImpl<T>();
        future.completeExceptionally(failure);
        return future;
    }
}
