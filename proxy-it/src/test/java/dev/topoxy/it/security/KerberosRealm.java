package dev.topoxy.it.security;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.link.FaultyLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** A KDC on loopback, with one keytab per principal. Clients in this JVM use it too. */
final class KerberosRealm implements AutoCloseable {

    private final SimpleKdcServer kdc = new SimpleKdcServer();
    private final int port = FreePorts.one();
    private final Path directory;

    KerberosRealm(Path directory, String... principals) throws KrbException {
        this.directory = directory;
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcHost("127.0.0.1");
        kdc.setKdcTcpPort(port);
        kdc.setAllowUdp(false);
        kdc.getKdcConfig().setLong(KdcConfigKey.MINIMUM_TICKET_LIFETIME, 0L);
        kdc.init();
        kdc.start();
        for (String principal : principals) {
            kdc.createPrincipal(principal);
            kdc.exportPrincipal(principal, keytab(principal).toFile());
        }
    }

    Path keytab(String principal) {
        return directory.resolve(principal.replace('/', '-') + ".keytab");
    }

    String jaasEntry(String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true"
                + " storeKey=true keyTab=\"" + keytab(principal) + "\" principal=\"" + principal + "\";";
    }

    /** Adds the key of one principal to the keytab of another. */
    void addKey(String principal, String owner) throws KrbException {
        kdc.exportPrincipal(principal, keytab(owner).toFile());
    }

    void delete(String principal) throws KrbException {
        kdc.deletePrincipal(principal);
    }

    /** Makes the principal's keytab outdated. */
    void changeKey(String principal) throws KrbException {
        delete(principal);
        kdc.createPrincipal(principal);
    }

    /** Gives a principal a new key, and a keytab without the old one. */
    void replaceKeytab(String principal) throws KrbException, IOException {
        changeKey(principal);
        Files.delete(keytab(principal));
        kdc.exportPrincipal(principal, keytab(principal).toFile());
    }

    FaultyLink link() throws IOException {
        return FaultyLink.between(FreePorts.one(), port);
    }

    Path krb5Conf() {
        return directory.resolve("krb5.conf");
    }

    /** Writes a krb5.conf for clients that reach the KDC at another address. */
    Path krb5Conf(String address, Duration ticketLifetime) throws IOException {
        return Files.writeString(
                Files.createTempFile(directory, "krb5", ".conf"), """
            [libdefaults]
              default_realm = EXAMPLE.COM
              dns_lookup_kdc = false
              udp_preference_limit = 1
              ticket_lifetime = %s
            [realms]
              EXAMPLE.COM = {
                kdc = %s
              }
            """.formatted(ticketLifetime.toSeconds(), address));
    }

    @Override
    public void close() throws KrbException {
        kdc.stop();
    }
}
