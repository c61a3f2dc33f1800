package dev.topoxy.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.process.Shell;
import java.io.IOException;
import java.util.Map;

/**
 * Follows the guide for Kerberos in Kubernetes, with a directory, a release and Secrets of its own. The application is
 * {@value #APPLICATION} instead of {@code orders}, whom the broker would allow everything.
 */
final class KerberosGuide {

    static final String APPLICATION = "billing";

    private static final String PAGE = "docs/kerberos.md";

    private final Shell shell;

    KerberosGuide(Shell shell) {
        this.shell = shell;
    }

    /** Follows all steps before the application's pods change. */
    void install() throws IOException {
        writeCredentials("topoxy");
        writeCredentials(APPLICATION);
        shell.run("ln -s ../{bin,helm,admin.properties,broker-trust.p12} kerberos");
        shell.run(command("bin/topoxy acls"));
        shell.run(command("sh acls.sh"));
        shell.run(command("doctor --mode sidecar --command-config orders/"));
        shell.run(command("secret generic topoxy-kafka").replace("topoxy-kafka", "topoxy-kerberos"));
        shell.run(command("secret generic orders-kafka"));
        assertThat(shell.run(command("helm install").replace("install topoxy", "install kerberos")
                        + " -f ../patient.yaml --set injection.labelValue=kerberos"
                        + " --set upstream.commandConfig.existingSecret=topoxy-kerberos"))
                .doesNotContain("WARNING");
        new NodePods(shell).awaitInjection("kerberos");
    }

    void addSidecar() {
        shell.run(command("kubectl patch").replace("\"true\"", "\"kerberos\""));
        shell.run(command("kubectl rollout status"));
    }

    /** Lets both Secrets trust only the CA in a truststore, which has another name than before. */
    void replaceTruststore(String truststore) {
        Map.of("topoxy", "topoxy-kerberos", APPLICATION, APPLICATION + "-kafka")
                .forEach((directory, secret) -> shell.run("""
                        cd kerberos/%1$s
                        rm broker-trust.p12
                        cp ../../%3$s .
                        sed -i s/broker-trust.p12/%3$s/ client.properties
                        kubectl create secret generic %2$s --from-file . --dry-run=client -o yaml | kubectl replace -f -
                        """.formatted(directory, secret, truststore)));
    }

    /** Returns the command of the guide that contains a fragment. */
    String command(String fragment) {
        return "cd kerberos; export " + NodeKdc.JAVA_VARIABLE + "; "
                + Example.find(PAGE, fragment).replace("orders", APPLICATION);
    }

    private void writeCredentials(String principal) throws IOException {
        String directory = "kerberos/" + principal;
        String documented = Example.find(PAGE, "# orders/client.properties")
                .replace("broker1.example.com:9093", NodeBroker.ADDRESS)
                .replace("orders", principal);
        shell.write(directory + "/client.properties", documented + """
                ssl.truststore.location=broker-trust.p12
                ssl.truststore.password=%s
                """.formatted(SelfSigned.PASSWORD));
        shell.run("cp kdc/krb5.conf broker-trust.p12 " + directory);
        NodeKdc.addPrincipal(shell, principal, directory + "/" + principal + ".keytab");
    }
}
