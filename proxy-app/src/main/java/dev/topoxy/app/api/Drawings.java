package dev.topoxy.app.api;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.Dot;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.drawing.Mermaid;
import dev.topoxy.app.drawing.Svg;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Turns diagrams of topologies into API responses: DOT or Mermaid text, an SVG image, or a layout for the web page.
 * Caches the layouts. Thread-safe.
 */
final class Drawings {

    /** Measured heap for each of ELK's nodes, with its ports and edges. */
    private static final int BYTES_PER_NODE = 3_500;

    /** An image contains its style sheet, which the policy of the web page forbids. */
    private static final Map<String, String> IMAGE_POLICY = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'; sandbox");

    private final BoundedMap<String, Drawing> cache;
    private final int maxNodes;

    /** Lets the cache use an eighth of the share. A layout, of which one runs at a time, may use twice its size. */
    Drawings(HeapShare share) {
        cache = new BoundedMap<>(share.part(Heap.DRAWINGS));
        maxNodes = (int) (2 * share.capacity() / BYTES_PER_NODE);
    }

    /** Returns the drawing of a diagram. For {@code applicationId}, see {@link Drawing#of}. */
    Drawing of(Diagram diagram, String applicationId) {
        String key = diagram.digest() + applicationId;
        Drawing drawing = cache.use(key);
        if (drawing == null) {
            drawing = Drawing.of(diagram, applicationId, maxNodes);
            cache.put(key, drawing);
        }
        return drawing;
    }

    /** Returns the drawing of a diagram as an image. Only for heavy routes, because it may compute a layout. */
    AdminResponse svg(Supplier<Diagram> diagram, String applicationId, String title) {
        return AdminResponse.text("image/svg+xml", out -> Svg.write(of(diagram.get(), applicationId), title, out))
                .headers(IMAGE_POLICY);
    }

    static AdminResponse dot(Supplier<Diagram> diagram, String title) {
        return AdminResponse.text(AdminResponse.TEXT, out -> Dot.write(diagram.get(), title, out));
    }

    static AdminResponse mermaid(Supplier<Diagram> diagram) {
        return AdminResponse.text(AdminResponse.TEXT, out -> Mermaid.write(diagram.get(), out));
    }
}
