package dev.topoxy.it.kubernetes;

import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Starts and inspects pods with {@link OrdersApplication} on the node, in the current namespace of {@code kubectl}. */
final class NodePods {

    private final Shell shell;

    NodePods(Shell shell) {
        this.shell = shell;
    }

    void importImage(Path archive) {
        shell.run("ctr -n k8s.io images import '" + archive + "'");
    }

    /** Pods mount the application, and run it with the Java of Topoxy's image. That lacks a module that Log4j needs. */
    void copyApplication() {
        shell.export("JARS", KafkaArtifacts.streamsClassPath(KafkaArtifacts.V4_4));
        shell.export("CLASSES", Workspace.target("test-classes").toString());
        shell.run("""
                mkdir -p application/dev/topoxy/it/kubernetes
                cp "$CLASSES"/dev/topoxy/it/kubernetes/{OrdersApplication,VisibleResources}.class application/dev/topoxy/it/kubernetes
                IFS=:
                cp $JARS application
                rm application/log4j-*
                chmod -R a+rX application
                """);
    }

    void awaitInjection(String labelValue) {
        shell.expect(
                "kubectl run probe --image orders --dry-run=server -o yaml --labels topoxy.dev/inject=" + labelValue,
                "name: SECURITY_PROTOCOL");
    }

    /** Returns the fields of a pod that runs {@link OrdersApplication}. Without a sidecar, it connects to the broker. */
    String pod(String labels, String arguments) {
        return """
                metadata: {labels: {%s}},
                spec: {nodeName: node, terminationGracePeriodSeconds: 120,
                  containers: [{name: orders, image: 'localhost/topoxy:latest', imagePullPolicy: Never,
                    command: [java, -Xmx128m, '-XX:TieredStopAtLevel=1', -cp, '/application:/application/*', %s, %s],
                    env: [{name: BOOTSTRAP_SERVERS, value: '%s'}, {name: SECURITY_PROTOCOL, value: SASL_SSL},
                      {name: TRUSTSTORE, value: /login/broker-trust.p12}, {name: TRUSTSTORE_PASSWORD, value: %s}],
                    volumeMounts: [{name: application, mountPath: /application}, {name: login, mountPath: /login}],
                    resources: {}}],
                  volumes: [{name: application, hostPath: {path: '%s/application'}},
                    {name: login, secret: {secretName: topoxy-kafka}}]}
                """.formatted(
                        labels,
                        OrdersApplication.class.getName(),
                        arguments,
                        NodeBroker.ADDRESS,
                        SelfSigned.PASSWORD,
                        shell.home());
    }

    static String deployment(String name, int replicas, String pod) {
        return """
                {apiVersion: apps/v1, kind: Deployment, metadata: {name: %s},
                 spec: {replicas: %d, selector: {matchLabels: {app: %1$s}}, template: {%s}}}
                """.formatted(name, replicas, pod);
    }

    void create(String manifest) throws IOException {
        // Without the first line, kubectl would take the file for JSON.
        shell.write("manifest.yaml", "---\n" + manifest);
        shell.run("kubectl apply -f manifest.yaml");
    }

    /** Waits until an application has exactly this many pods, all running with a sidecar, and returns their names. */
    List<String> await(String application, int count) {
        String pods = "kubectl get pods -l app=" + application;
        shell.expect(pods + " --no-headers", "\\A(\\S+ +2/2 +Running .*\n){" + count + "}\\z");
        List<String> names = shell.run(pods + " -o name").lines().toList();
        names.forEach(pod -> shell.expect("kubectl logs -c orders " + pod, "RUNNING"));
        return names;
    }

    /** Returns a command that reads a topology with Kafka's tool, through the sidecar of a pod. */
    static String readBack(String pod, String group) {
        return """
                trap 'kill $! || true; wait' EXIT
                kubectl port-forward %s {19092..19094} > /dev/null &
                sed s/SASL_SSL/SASL_PLAINTEXT/ admin.properties > forwarded.properties
                kafka-streams-groups.sh --bootstrap-server 127.0.0.1:19092 --command-config forwarded.properties \\
                    --describe --topology --group %s
                """.formatted(pod, group);
    }

    /** Returns the members and offsets of a group, as the broker itself reports them. */
    String inspect(String group) {
        return shell.run(
                "BOOTSTRAP_SERVERS=127.0.0.1:9092 SECURITY_PROTOCOL=PLAINTEXT TRUSTSTORE= TRUSTSTORE_PASSWORD= "
                        + java(OrdersApplication.class) + " inspect " + group);
    }

    /** Returns a command that runs a class of {@link #copyApplication} outside a pod. */
    static String java(Class<?> main) {
        return "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp 'application:application/*' " + main.getName();
    }
}
