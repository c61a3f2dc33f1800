package dev.topoxy.testkit.attack;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Requests all representations of large descriptions from the admin port at the same time. */
final class DrawingFlood implements Attack {

    private static final int GROUPS = 4;

    @Override
    public String name() {
        return "drawings";
    }

    @Override
    public void run(Round round) {
        List<String> groups = LargeGroups.push(round, "drawn", GROUPS);
        CompletableFuture<?>[] responses = groups.stream()
                .flatMap(group -> Stream.of("drawing", "history", "topology", "topology.txt", "diff.txt")
                        .map(view -> "/api/v1/clusters/main/groups/" + group + "/" + view))
                .map(path -> round.get(path))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(responses).join();
    }
}
