package dev.topoxy.chart;

import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Renders an application's chart that depends on Topoxy's chart and includes its sidecar, as in the README. */
final class Including {
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata:
              name: orders
            spec:
              initContainers:
                {{- include "topoxy.sidecar.container" .Subcharts.topoxy | nindent 4 }}
              volumes:
                {{- include "topoxy.sidecar.volumes" .Subcharts.topoxy | nindent 4 }}
            """;

    private Including() {}

    /** Renders sidecars in the pod of an application, where they equal injected ones, and gateways on their own. */
    static Manifests ifSidecar(Path directory, String values) throws IOException {
        return Manifests.yaml(values).path("mode").asText().equals("sidecar")
                ? chart(directory, values)
                : Chart.render(values);
    }

    /** Creates the application's chart in a directory and renders it with values for Topoxy. */
    static Manifests chart(Path directory, String values) throws IOException {
        Path chart = directory.resolve("orders");
        Files.createDirectories(chart.resolve("templates"));
        Files.writeString(chart.resolve("Chart.yaml"), """
                apiVersion: v2
                name: orders
                version: 1.0.0
                dependencies:
                  - name: topoxy
                    version: ">=0.1.0"
                """);
        Files.writeString(chart.resolve("values.yaml"), "topoxy:\n" + values.indent(2));
        Files.writeString(chart.resolve("templates").resolve("pod.yaml"), POD);
        Chart.copyTo(chart.resolve("charts").resolve("topoxy"));
        return Manifests.of(
                values,
                new Helm(chart)
                        .template()
                        .withKubeVersion(Chart.KUBERNETES)
                        .withName("topoxy")
                        .withNamespace("streams")
                        .call());
    }
}
