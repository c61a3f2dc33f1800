package dev.topoxy.it.kubernetes;

import dev.topoxy.testkit.process.Shell;
import java.io.IOException;

/** MIT's Kerberos KDC in the network of the node, for the realm {@code EXAMPLE.COM}. It ends with the node. */
final class NodeKdc {

    /** Points a JVM outside of a pod at the realm. */
    static final String JAVA_VARIABLE = "JAVA_TOOL_OPTIONS=-Djava.security.krb5.conf=$HOME/kdc/krb5.conf";

    private static final String IN_REALM = "env KRB5_CONFIG=kdc/krb5.conf KRB5_KDC_PROFILE=kdc/kdc.conf ";

    private NodeKdc() {}

    /** Starts the KDC. Its clients need {@code kdc/krb5.conf}. */
    static void start(Shell shell) throws IOException {
        shell.assumeInstalled("krb5kdc", "kadmin.local");
        shell.write("kdc/krb5.conf", """
                [libdefaults]
                default_realm = EXAMPLE.COM
                dns_canonicalize_hostname = false
                [realms]
                EXAMPLE.COM = {
                    kdc = 10.88.0.1
                }
                """);
        shell.write("kdc/kdc.conf", """
                [realms]
                EXAMPLE.COM = {
                    database_name = %1$s/kdc/principals
                    key_stash_file = %1$s/kdc/stash
                }
                [logging]
                kdc = STDERR
                """.formatted(shell.home()));
        shell.run(IN_REALM + "kdb5_util create -s -P secret");
        shell.startServer(IN_REALM + "krb5kdc -n", "commencing operation");
    }

    static void addPrincipal(Shell shell, String principal, String keytab) {
        shell.run(IN_REALM + "kadmin.local addprinc -randkey " + principal);
        shell.run(IN_REALM + "kadmin.local ktadd -k " + keytab + " " + principal);
    }
}
