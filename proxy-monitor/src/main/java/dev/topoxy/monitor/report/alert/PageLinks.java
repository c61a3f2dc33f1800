package dev.topoxy.monitor.report.alert;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * Builds links to the web page.
 *
 * @param base the address of the page in a browser, without a query or fragment
 */
public record PageLinks(URI base) {

    /**
     * The maximum length of a topic name. A link with a longer application name could crowd out the rest of a message.
     */
    private static final int MAX_NAME_CHARS = 249;

    /** Returns the link to the list of all applications. */
    public String overview() {
        String address = base.toASCIIString();
        return address.endsWith("/") ? address : address + "/";
    }

    /** Returns the link to an application, or to the overview if its name is very long. */
    public String to(String cluster, String application) {
        return application.length() > MAX_NAME_CHARS
                ? overview()
                : overview() + "#/" + encode(cluster) + "/applications/" + encode(application);
    }

    private static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
