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

    /** The measured heap that ELK, the layout library, needs for each node with its ports and edges. */
    private static final int BYTES_PER_NODE = 3_500;

    /**
     * The Content-Security-Policy for SVG images. An image has an inline style sheet, which the web page's policy would
     * forbid.
     */
    private static final Map<String, String> IMAGE_POLICY = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'; sandbox");

    private final BoundedMap<String, Drawing> cache;
    private final int maxNodes;

    /**
     * Sizes the cache and the layouts by the admin port's heap budget. The cache may use about an eighth of
     * {@code share}. A layout may use twice the size of {@code share}, and only one layout runs at a time.
     */
    Drawings(HeapShare share) {
        cache = new BoundedMap<>(share.part(Heap.DRAWINGS));
        maxNodes = (int) (2 * share.capacity() / BYTES_PER_NODE);
    }

    /**
     * Returns a diagram with its layout, from the cache if possible. For {@code applicationId}, see {@link Drawing#of}.
     */
    Drawing of(Diagram diagram, String applicationId) {
        String key = diagram.digest() + applicationId;
        Drawing drawing = cache.use(key);
        if (drawing == null) {
            drawing = Drawing.of(diagram, applicationId, maxNodes);
            cache.put(key, drawing);
        }
        return drawing;
    }

    /**
     * Returns a diagram as an SVG image. This may compute a layout, so use it only in a {@code Route.heavy} route,
     * whose requests run one at a time.
     */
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
