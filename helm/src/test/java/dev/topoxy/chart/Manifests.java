package dev.topoxy.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the chart creates.
 *
 * @param source the values, for messages
 */
record Manifests(String source, String text, List<JsonNode> all) {
    private static final YAMLMapper YAML = new YAMLMapper();

    static {
        // By default, the last of several equal keys would be used.
        YAML.enable(com.fasterxml.jackson.core.JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    }

    Manifests {
        all = List.copyOf(all);
    }

    /**
     * Parses the output of Helm.
     *
     * @param rendered the output, or null if it is empty
     */
    static Manifests of(String source, @Nullable String rendered) {
        String text = Objects.requireNonNullElse(rendered, "");
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(text)) {
            List<JsonNode> all = new ArrayList<>();
            documents.forEachRemaining(document -> {
                if (document.isObject()) {
                    all.add(document);
                }
            });
            return new Manifests(source, text, all);
        } catch (IOException e) {
            throw new UncheckedIOException(source + ": the output is not valid YAML", e);
        }
    }

    static JsonNode yaml(String text) {
        try {
            return YAML.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Stream<JsonNode> ofKind(String kind) {
        return all.stream().filter(object -> object.path("kind").asText().equals(kind));
    }

    /** Returns the only object of a kind. */
    JsonNode only(String kind) {
        List<JsonNode> found = ofKind(kind).toList();
        if (found.size() != 1) {
            throw new AssertionError(source + ": expected one " + kind + ", found " + found.size());
        }
        return found.get(0);
    }

    /** Returns the policy that adds the sidecar, if there is one, without those that adjust it. */
    Stream<JsonNode> injections() {
        return ofKind("MutatingAdmissionPolicy")
                .filter(policy -> policy.path("spec").has("matchConditions"));
    }

    JsonNode injection() {
        return injections().findFirst().orElseThrow();
    }

    /** Returns the objects of a kind that belong to the gateway, the sidecars or the viewer. */
    Stream<JsonNode> ofComponent(String component, String kind) {
        return ofKind(kind)
                .filter(object -> object.at("/metadata/labels/app.kubernetes.io~1component")
                        .asText()
                        .equals(component));
    }

    /** Returns the containers that run Topoxy: those of gateways and the viewer, then sidecars. */
    List<JsonNode> proxies() {
        return Stream.of(
                        ofKind("Deployment").map(deployment -> deployment.at("/spec/template/spec/containers/0")),
                        injections().map(InjectedContainer::of),
                        ofKind("Pod")
                                .flatMap(pod -> pod.at("/spec/initContainers").valueStream()))
                .flatMap(containers -> containers)
                .toList();
    }

    /** Returns the configuration of each of the {@link #proxies}. */
    List<String> configurations() {
        return proxies().stream()
                .map(container -> value(variable(container, "TOPOXY_CONFIG")))
                .toList();
    }

    /** Returns an environment variable of a container, or a missing node. */
    static JsonNode variable(JsonNode container, String name) {
        return container
                .path("env")
                .valueStream()
                .filter(variable -> variable.path("name").asText().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Returns the value of an environment variable, in which Kubernetes replaces {@code $$} with a dollar sign. */
    static String value(JsonNode variable) {
        return variable.path("value").asText().replace("$$", "$");
    }

    /** Returns the specifications of all pods, including those in Deployments. */
    List<JsonNode> pods() {
        return all.stream()
                .flatMap(object -> switch (object.path("kind").asText()) {
                    case "Pod" -> Stream.of(object.path("spec"));
                    case "Deployment" -> Stream.of(object.at("/spec/template/spec"));
                    default -> Stream.empty();
                })
                .toList();
    }
}
