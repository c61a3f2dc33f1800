package dev.topoxy.it.kubernetes;

import static dev.topoxy.it.kubernetes.OtherToolCases.PAGE;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.process.Buildah;
import dev.topoxy.testkit.process.Maven;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;

/** Follows the steps that add the login handler of Amazon MSK to sidecars, on the node of {@link KubernetesIT}. */
final class LoginHandlerGuide {

    /** Stand in for the workload identity. The library must not look for an instance metadata service. */
    private static final String CREDENTIALS = """
            env: [{name: AWS_ACCESS_KEY_ID, value: AKIAEXAMPLE}, {name: AWS_SECRET_ACCESS_KEY, value: example},
              {name: AWS_EC2_METADATA_DISABLED, value: 'true'},\s""";

    private final Shell shell;
    private final NodePods pods;

    LoginHandlerGuide(Shell shell) {
        this.shell = shell;
        this.pods = new NodePods(shell);
    }

    /** Buildah and an import into the node stand in for Docker and the registry. */
    void buildImage(Buildah buildah) throws IOException {
        Path context = shell.home().resolve("msk");
        shell.write("msk/Dockerfile", Example.find(PAGE, "ARG TOPOXY_IMAGE"));
        String[] download = Example.find(PAGE, "mvn dependency:copy").split(" ", -1);
        Maven.run(Workspace.kafkaFile("aws-pom.xml"), download[1], download[2], "-DoutputDirectory=" + context);
        pods.importImage(buildah.derive(context, "registry.example.com/topoxy-msk:1.0"));
    }

    /**
     * Installs a release with the documented values, and creates a pod that gets its sidecar.
     *
     * @param name of the release, its Secret and the pod
     * @param values override the documented ones
     * @param fields are added to the pod's {@code spec}
     */
    void startPod(String name, String values, String fields) throws IOException {
        shell.write(
                "msk-login/client.properties",
                Example.find("docs/installing.md", "IAMOAuthBearer").replace("SASL_PLAINTEXT", "SASL_SSL")
                        + """
                        bootstrap.servers=%s
                        ssl.truststore.location=broker-trust.p12
                        ssl.truststore.password=%s
                        """.formatted(NodeBroker.ADDRESS, SelfSigned.PASSWORD));
        shell.write("msk.yaml", Example.find(PAGE, "Amazon MSK").replace("env: [", CREDENTIALS));
        shell.write("other.yaml", values);
        shell.run("""
                kubectl create secret generic %1$s --from-file msk-login --from-file broker-trust.p12
                helm install %1$s topoxy -f topoxy/examples/sidecar-kip-1331.yaml -f msk.yaml -f other.yaml \\
                    --set injection.labelValue=%1$s,upstream.commandConfig.existingSecret=%1$s
                """.formatted(name));
        pods.awaitInjection(name);
        pods.create("""
                {apiVersion: v1, kind: Pod, metadata: {name: %1$s, labels: {topoxy.dev/inject: %1$s}},
                 spec: {nodeName: node, %2$s containers: [{name: orders, image: 'localhost/pause:1'}]}}
                """.formatted(name, fields));
    }
}
