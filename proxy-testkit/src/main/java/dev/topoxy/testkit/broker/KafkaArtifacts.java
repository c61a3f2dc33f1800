package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.Maven;
import dev.topoxy.testkit.process.Workspace;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;

/** Class paths of Kafka releases. {@link Maven} resolves them once, and {@link Workspace#cache} keeps them. */
public final class KafkaArtifacts {

    /** The oldest supported release. Its brokers run with ZooKeeper. */
    public static final String V2_8 = "2.8.2";

    /** A client that sends reasons for joins, but no metrics. */
    public static final String V3_5 = "3.5.2";

    /** The last release before 4.0. */
    public static final String V3_9 = "3.9.1";

    /** It has the streams protocol as a preview that is disabled by default. */
    public static final String V4_1 = "4.1.2";

    /** The first release with the streams protocol. Its coordinator does not survive the reset of a group. */
    public static final String V4_2_0 = "4.2.0";

    /** The oldest broker that supports the streams protocol, in v0. */
    public static final String V4_2 = "4.2.2";

    /** The newest broker without topology descriptions. */
    public static final String V4_3 = "4.3.1";

    /** The first release that supports topology descriptions in brokers, clients and tools. */
    public static final String V4_4 = "4.4.0";

    /** The Maven goal that writes the class path of a project to the file {@code mdep.outputFile}. */
    public static final String BUILD_CLASSPATH =
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

    private KafkaArtifacts() {}

    /** Returns the release that {@code scripts/check-broker} checks, and in any other run the given one. */
    public static String checkedOr(String usual) {
        return System.getProperty("topoxy.broker", usual);
    }

    /** Returns the class path of a broker and the command line tools. */
    public static String brokerClassPath(String version) {
        return resolve("pom.xml", version, "");
    }

    /** Returns the class path of Kafka Streams. */
    public static String streamsClassPath(String version) {
        return resolve("streams-pom.xml", version, "streams-");
    }

    /** Returns the class path of aws-msk-iam-auth. */
    public static String awsLoginClassPath() {
        return resolve("aws-pom.xml", "", "aws-login");
    }

    /** Returns the class path of Flink with its Kafka connector. */
    public static String flinkClassPath() {
        return resolve("flink-pom.xml", "", "flink");
    }

    /** Returns the path of Keycloak's distribution, a {@code tar.gz} file. */
    public static String keycloakArchive() {
        return resolve("keycloak-pom.xml", "", "keycloak");
    }

    private static synchronized String resolve(String pom, String version, String prefix) {
        Path remembered = Workspace.cache().resolve(prefix + version + ".classpath");
        try {
            if (Files.exists(remembered)) {
                String classPath = Files.readString(remembered).strip();
                if (allExist(classPath)) {
                    return classPath;
                }
            }
            Path fresh = Files.createTempFile(remembered.getParent(), prefix + version, ".new");
            Maven.run(
                    Workspace.kafkaFile(pom),
                    BUILD_CLASSPATH,
                    "-Dkafka.version=" + version,
                    "-Dmdep.outputFile=" + fresh);
            Files.move(fresh, remembered, StandardCopyOption.ATOMIC_MOVE);
            return Files.readString(remembered).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean allExist(String classPath) {
        return !classPath.isEmpty()
                && Arrays.stream(classPath.split(File.pathSeparator, -1))
                        .map(Path::of)
                        .allMatch(Files::exists);
    }
}
