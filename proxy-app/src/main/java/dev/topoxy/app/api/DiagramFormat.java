package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.Dot;
import dev.topoxy.app.drawing.Mermaid;
import dev.topoxy.app.http.AdminResponse;
import java.util.function.Supplier;

/** The text formats in which the API returns diagrams. */
enum DiagramFormat {
    DOT,
    MMD;

    /** Returns the suffix of paths for this format. */
    String extension() {
        return "." + GroupJson.word(this);
    }

    /**
     * Returns a response with the diagram.
     *
     * @param diagram supplier of the diagram; called only when the diagram is needed
     */
    AdminResponse of(Supplier<Diagram> diagram, String title) {
        return AdminResponse.ok(AdminResponse.TEXT, out -> {
            switch (this) {
                case DOT -> Dot.write(diagram.get(), title, out);
                case MMD -> Mermaid.write(diagram.get(), out);
            }
        });
    }
}
