package dev.topoxy.it.plugins;

import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A PostgreSQL server on loopback, with the user and the database {@code topoxy}. The programs are those of the
 * directory in {@code POSTGRES_BIN}, or those of Debian's package.
 */
final class Postgres implements AutoCloseable {

    static final String PASSWORD = "correct-horse";

    private static final Path PROGRAMS =
            Path.of(System.getenv().getOrDefault("POSTGRES_BIN", "/usr/lib/postgresql/15/bin"));

    /** The server refuses to run as root. */
    private static final List<String> UNPRIVILEGED =
            System.getProperty("user.name").equals("root")
                    ? List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")
                    : List.of();

    private static final String CREATE_CERTIFICATE = """
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=postgres -addext subjectAltName=IP:127.0.0.1 \\
                -keyout data/server.key -out data/server.crt
            cp data/server.crt ca.crt
            """;

    private final Path directory;
    private final int port = FreePorts.one();
    private ChildJvm server;

    Postgres() throws IOException {
        directory = Files.createTempDirectory("topoxy-postgres-");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        run(
                "initdb",
                "-D",
                data(),
                "-U",
                "postgres",
                "--no-sync",
                "--no-locale",
                "--encoding=UTF8",
                "--auth-local=trust",
                "--auth-host=scram-sha-256");
        ChildJvm openssl = launch(directory.resolve("openssl.log"), List.of("sh", "-ec", CREATE_CERTIFICATE));
        if (openssl.exitCode(120) != 0) {
            throw new IOException(openssl.logTail());
        }
        start();
        psql("postgres", "CREATE USER topoxy PASSWORD '" + PASSWORD + "'");
        psql("postgres", "CREATE DATABASE topoxy OWNER topoxy");
    }

    static boolean isInstalled() {
        return Files.isExecutable(PROGRAMS.resolve("postgres"));
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/topoxy";
    }

    /** Returns the certificate of the server, which has signed it itself. */
    Path certificate() {
        return directory.resolve("ca.crt");
    }

    /** Returns the log of the server, which has every statement. */
    Path log() {
        return server.log();
    }

    /** Runs statements as the user {@code topoxy}, and returns their rows. */
    String sql(String statements) throws IOException {
        return psql("topoxy", statements);
    }

    /** Returns the start of a shell command that reaches the database as any user, without a password. */
    String psqlCommand() {
        return "'" + PROGRAMS.resolve("psql") + "' -At -h '" + directory + "' -p " + port + " -d topoxy";
    }

    /** Changes the password, and ends the sessions that have logged in with the previous one. */
    void changePassword(String password) throws IOException {
        sql("ALTER USER topoxy PASSWORD '" + password + "'");
        sql(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'topoxy' AND client_addr IS NOT NULL");
    }

    void start() {
        server = launch(
                directory.resolve("server.log"),
                "postgres",
                "-D",
                data(),
                "-h",
                "127.0.0.1",
                "-p",
                "" + port,
                "-k",
                directory.toString(),
                "--ssl=on",
                "--log-statement=all",
                "-F");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> psql("postgres", "SELECT 1").equals("1"));
    }

    private String psql(String user, String statements) throws IOException {
        return run("psql", "-h", directory.toString(), "-p", "" + port, "-U", user, "-At", "-c", statements)
                .strip();
    }

    /** Ends all sessions, and stops the server. */
    void stop() throws IOException {
        run("pg_ctl", "-D", data(), "stop", "--mode=fast");
        server.exitCode(60);
    }

    /** Suspends the server and its sessions. Connections are still accepted by the kernel, but get no answer. */
    void freeze() {
        server.suspend();
        signalSessions("-STOP");
    }

    void thaw() {
        signalSessions("-CONT");
        server.resume();
    }

    private void signalSessions(String signal) {
        List<String> line = new ArrayList<>(List.of("kill", signal));
        ProcessHandle.of(server.pid()).orElseThrow().children().forEach(child -> line.add("" + child.pid()));
        // A session may have ended meanwhile, so the exit code does not matter.
        ChildJvm.startScript("kill", line, Map.of(), directory.resolve("kill.log"))
                .exitCode(60);
    }

    private String data() {
        return directory.resolve("data").toString();
    }

    private String run(String program, String... arguments) throws IOException {
        Path output = Files.createTempFile(directory, program, ".log");
        ChildJvm process = launch(output, program, arguments);
        if (process.exitCode(120) != 0) {
            throw new IOException(process.logTail());
        }
        return Files.readString(output);
    }

    private ChildJvm launch(Path output, String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(PROGRAMS.resolve(program).toString()));
        command.addAll(List.of(arguments));
        return launch(output, command);
    }

    private ChildJvm launch(Path output, List<String> command) {
        // The user may not be allowed to enter the directory of the build.
        List<String> line = new ArrayList<>(List.of("env", "--chdir=" + directory));
        line.addAll(UNPRIVILEGED);
        line.addAll(command);
        return ChildJvm.startScript(command.get(0), line, Map.of("LC_ALL", "C"), output);
    }

    @Override
    public void close() throws IOException {
        if (server.isAlive()) {
            thaw();
            stop();
        }
        Cleanup.delete(directory);
    }
}
