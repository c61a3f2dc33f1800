package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.json.Json;
import dev.topoxy.app.text.TextOutput;
import dev.topoxy.core.limit.HeapCache;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.core.limit.HeapShare;
import java.util.Optional;
import java.util.function.Supplier;

/** Lays out diagrams for the web page, and caches the results. Thread-safe. */
public final class Drawings {

    /** Part of the heap share of the admin port that the cache may use (one in eight). */
    private static final int PART_OF_SHARE = 8;

    private final HeapCache<String, byte[]> cache;

    Drawings() {
        HeapShare share = HeapShare.of(HeapOwner.ADMIN);
        long capacity = share.capacity() / PART_OF_SHARE;
        cache = new HeapCache<>(share, capacity, capacity / 2, bytes -> bytes.length);
    }

    /**
     * Returns a response with a drawing.
     *
     * @param diagram supplier of the content; called only when the drawing is needed
     * @param applicationId id of the drawn application; empty if there are several
     */
    AdminResponse response(Supplier<Diagram> diagram, String applicationId, HeapReservation memory) {
        return AdminResponse.ok(
                AdminResponse.JSON, out -> out.append(drawing(diagram.get(), applicationId, Json.object(), memory)));
    }

    /** Returns a response with the drawing of a partial topology, and with the reason why nothing more is known. */
    AdminResponse partial(Diagram diagram, String applicationId, String reason, HeapReservation memory) {
        Json.Members note = Json.object().with("partial", true).with("reason", reason);
        return AdminResponse.ok(AdminResponse.JSON, out -> out.append(drawing(diagram, applicationId, note, memory)));
    }

    private byte[] drawing(Diagram diagram, String applicationId, Json.Members note, HeapReservation memory) {
        String key = diagram.digest() + applicationId + Json.text(note);
        Optional<byte[]> cached = cache.get(key);
        if (cached.isPresent()) {
            return cached.get();
        }
        Drawing drawing;
        try (LayoutMemory layoutMemory = new LayoutMemory()) {
            drawing = Drawing.of(diagram, applicationId, memory::acquire, layoutMemory::growTo);
        }
        TextOutput json = new TextOutput(memory::acquire);
        Json.write(DrawingJson.drawing(drawing).withAll(note), json);
        byte[] written = json.toBytes();
        cache.put(key, written);
        return written;
    }
}
