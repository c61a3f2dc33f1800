package dev.topoxy.monitor.share.fleet;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the numbers and texts of sections in the form {@code /ledger/bookmarks/end=15}. Sets have no indexes, so none are given. */
final class WrittenValues {

    private WrittenValues() {}

    /** Returns the values in bytes of {@link RecordBytes}. */
    static List<String> in(byte[] stored) throws IOException {
        try (MessageInput in = new MessageInput(new ByteArrayInputStream(stored), 1 << 20)) {
            return next(in);
        }
    }

    /** Returns the values of the sections that follow in a message. */
    static List<String> next(MessageInput in) throws IOException {
        List<String> values = new ArrayList<>();
        collect("", in.readValue(), values);
        return values;
    }

    private static void collect(String path, @Nullable Object plain, List<String> values) {
        if (plain instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> collect(path + "/" + name, value, values));
        } else if (plain instanceof List<?> elements) {
            elements.forEach(element -> collect(path, element, values));
        } else if (plain != null) {
            values.add(path + "=" + plain);
        }
    }
}
