package dev.topoxy.it.kubernetes;

import dev.topoxy.testkit.process.Shell;

/** PostgreSQL in the network of the node, with the empty database {@code topoxy}. The server ends with the node. */
final class NodePostgres {

    private NodePostgres() {}

    /**
     * Starts the server. Later commands reach it as {@code postgres.example.com}, and have its administrator's password
     * and the file {@code postgres-ca.crt}.
     */
    static void start(Shell shell) {
        shell.replace("postgres.example.com", "10.88.0.1");
        shell.export("PGPASSWORD", "of-the-administrator");
        // The server refuses to run as root.
        shell.run("""
                install -d -o nobody /run/postgresql
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=postgres -addext subjectAltName=IP:postgres.example.com \\
                    -keyout postgres.key -out postgres-ca.crt
                install -o nobody -m 600 postgres.key postgres-ca.crt /run/postgresql
                cd /run/postgresql
                PATH=${POSTGRES_BIN:-/usr/lib/postgresql/15/bin}:$PATH
                LC_ALL=C setpriv --reuid=nobody --regid=nogroup --clear-groups sh -ec '
                    echo "$PGPASSWORD" > password
                    initdb -D data -U postgres --pwfile password --no-sync --encoding UTF8 --auth scram-sha-256
                    echo "host all all samenet scram-sha-256" >> data/pg_hba.conf
                    echo "ssl = on" >> data/postgresql.conf
                    mv postgres.key data/server.key
                    mv postgres-ca.crt data/server.crt
                    pg_ctl start -D data -l log -o "-h postgres.example.com -c dynamic_shared_memory_type=mmap"
                    createdb -h postgres.example.com -U postgres topoxy'
                """);
    }
}
