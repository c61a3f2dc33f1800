package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.PushedBy;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Pushes descriptions to a file store, and prints the number of each push after it was acknowledged. */
final class PushingProcess {

    static final int GROUPS = 20;

    private PushingProcess() {}

    static String group(int push) {
        return "group-" + push % GROUPS;
    }

    static Uuid id(int push) {
        return new Uuid(push, push);
    }

    static Map<String, String> settings(Path directory) {
        return Map.of("directory", directory.toString(), "history", "1000");
    }

    public static void main(String[] args) {
        try (var store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(settings(Path.of(args[0])));
            for (int push = Integer.parseInt(args[1]); push <= Integer.parseInt(args[2]); push++) {
                var context = new PushedBy("m" + push, 0, id(push));
                store.add(context, group(push), id(push), Descriptions.withProcessor("p" + push))
                        .join();
                System.out.println(push);
            }
        }
    }
}
