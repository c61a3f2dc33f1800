package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.http.AdminServer;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.description.store.TopologyHistory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the endpoints that read all descriptions stop when their caller closes the connection. */
@Tag("long")
class CancelledRequestsTest extends AbstractApiTest {

    private final Set<Object> readGroups = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @ParameterizedTest
    @CsvSource({
        "topics/in, topics/in?ifDeleted=no",
        "lineage, versions?since=never",
        "lineage.svg, versions?since=never",
        "topologies, versions?since=never",
        "versions, versions?since=never"
    })
    void no_further_description_is_read(String path, String invalidOnSameThread) throws Exception {
        for (int i = 0; i < 5; i++) {
            push("shop-" + i, new Uuid(1, i), Described.small("in", "p", "s", "out-" + i));
        }
        server.ifPresent(AdminServer::close);
        serve(slowStore());

        try (Socket caller = new Socket(listen.host(), listen.port())) {
            caller.setSoTimeout(20_000);
            String request = "GET /api/v1/clusters/main/" + path + " HTTP/1.1\r\nHost: " + listen + "\r\n\r\n";
            caller.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            await().until(() -> !readGroups.isEmpty());
            caller.shutdownOutput();
            assertThat(caller.getInputStream().read()).isEqualTo(-1);
            // The same event loop handles the end of that connection first.
            get("/livez");
        } finally {
            proceed.complete(null);
        }

        assertThat(get("/api/v1/clusters/main/" + invalidOnSameThread).statusCode())
                .isEqualTo(400);
        assertThat(readGroups).hasSize(1);
    }

    private TopologyHistory slowStore() {
        InvocationHandler reads = (proxy, method, arguments) -> {
            if (method.getName().equals("document")
                    && Thread.currentThread().getName().startsWith("admin-worker")) {
                readGroups.add(arguments[0]);
                proceed.join();
            }
            return method.invoke(store, arguments);
        };
        return (TopologyHistory)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {TopologyHistory.class}, reads);
    }
}
