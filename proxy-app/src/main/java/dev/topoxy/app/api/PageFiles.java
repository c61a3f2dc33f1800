package dev.topoxy.app.api;

import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Serves the files of the web page from the JAR file.
 *
 * <p>Maven unpacks the third-party JavaScript libraries into {@code vendor}. The page's own code is in these folders:
 *
 * <ul>
 *   <li>{@code views}: one file for each view, such as the overview, an application with its tabs, and the lineage.
 *   <li>{@code components}: parts of the views. {@code components/drawing} renders the topology diagrams that the
 *       {@code /drawing} endpoints return as JSON.
 *   <li>{@code lib}: code without markup, for API calls, live data, URLs and formatting. {@code numbers.js} decides
 *       which numbers a diagram shows. {@code readable()} makes control characters visible and shortens long names.
 *   <li>{@code styles}: {@code tokens.css} defines all colors, for the light and the dark theme.
 * </ul>
 *
 * <p>Views and panels refresh every 10 seconds. The page is stale if the diagnosis is older than 20 seconds, or a
 * refresh is 12 seconds late.
 */
final class PageFiles {

    private static final String DIRECTORY = "/dev/topoxy/page/";

    /** A file name without slashes, so that no request can leave its folder. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z-]*(\\.[a-z]+)*\\.js");

    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "json",
            AdminResponse.JSON,
            "md",
            "text/plain; charset=utf-8",
            "svg",
            "image/svg+xml");

    /** The style sheets in the order of the cascade. The page appears sooner if they are sent in one response. */
    private static final List<String> STYLES = List.of(
            "styles/tokens.css",
            "styles/base.css",
            "styles/overview.css",
            "styles/topology.css",
            "styles/summary.css",
            "styles/timeline.css",
            "styles/drawing.css",
            "styles/members.css",
            "styles/versions.css",
            "vendor/uplot/uPlot.min.css");

    private PageFiles() {}

    /**
     * Returns the routes.
     *
     * @param drawingExpected called whenever a browser loads the view that shows topology diagrams
     */
    static List<Route> routes(Runnable drawingExpected) {
        return List.of(
                Route.get("/views/application.js", AccessControl.Access.PAGE, request -> {
                    drawingExpected.run();
                    return response("views/application.js");
                }),
                Route.get("/styles.css", AccessControl.Access.PAGE, request -> styles()),
                file("/", "index.html"),
                file("/app.js", "app.js"),
                file("/favicon.svg", "favicon.svg"),
                file("/problems.html", "problems.html"),
                file("/risks.html", "risks.html"),
                // The build copies these from the manual.
                file("/problems.md", "problems.md"),
                file("/risks.md", "risks.md"),
                file("/api/v1/openapi.json", "openapi.json"),
                folder("components"),
                folder("components/drawing"),
                folder("lib"),
                folder("vendor/htm"),
                folder("vendor/preact"),
                folder("vendor/uplot"),
                folder("views"));
    }

    private static Route file(String path, String name) {
        return Route.get(path, AccessControl.Access.PAGE, request -> response(name));
    }

    private static Route folder(String folder) {
        return Route.get("/" + folder + "/{file}", AccessControl.Access.PAGE, request -> {
            String name = request.argument("file");
            if (!NAME.matcher(name).matches()) {
                throw HttpException.notFound("The page has no such file.");
            }
            return response(folder + "/" + name);
        });
    }

    private static AdminResponse styles() {
        return AdminResponse.ok("text/css; charset=utf-8", out -> {
            for (String file : STYLES) {
                copy(file, out);
            }
        });
    }

    private static AdminResponse response(String file) {
        String type = Objects.requireNonNull(TYPES.get(file.substring(file.lastIndexOf('.') + 1)));
        return AdminResponse.ok(type, out -> copy(file, out));
    }

    private static void copy(String file, OutputStream out) throws IOException {
        try (InputStream in = PageFiles.class.getResourceAsStream(DIRECTORY + file)) {
            if (in == null) {
                throw HttpException.notFound("The page has no such file.");
            }
            in.transferTo(out);
        }
    }
}
