package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.ParentWatch;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * Runs one Kafka broker in its JVM, and formats its data directory first if it is new. The class path has Kafka's jars
 * and a jar with this class, so this class finds Kafka's classes by name.
 *
 * <p>Arguments: the properties file, followed by the arguments of StorageTool.
 */
final class BrokerMain {

    private BrokerMain() {}

    public static void main(String[] args) throws Exception {
        ParentWatch.start();
        Properties broker = new Properties();
        try (Reader in = Files.newBufferedReader(Path.of(args[0]))) {
            broker.load(in);
        }
        if (broker.containsKey("zookeeper.connect")) {
            startZooKeeper(
                    broker.getProperty("zookeeper.connect"), Path.of(args[0]).resolveSibling("zookeeper"));
        } else {
            format(Arrays.copyOfRange(args, 1, args.length));
        }
        run("kafka.Kafka", args[0]);
    }

    private static void startZooKeeper(String address, Path directory) throws IOException {
        String[] hostAndPort = address.split(":", 2);
        Path settings = Files.write(
                Files.createDirectories(directory).resolve("zoo.cfg"),
                List.of(
                        "clientPortAddress=" + hostAndPort[0],
                        "clientPort=" + hostAndPort[1],
                        "dataDir=" + directory,
                        "admin.enableServer=false"));
        new Thread(() -> run("org.apache.zookeeper.server.ZooKeeperServerMain", settings.toString()), "zookeeper")
                .start();
    }

    private static void format(String[] args) throws ReflectiveOperationException {
        Object exit = Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, java.io.PrintStream.class)
                .invoke(null, args, System.out);
        if (!Integer.valueOf(0).equals(exit)) {
            System.exit(2);
        }
    }

    private static void run(String mainClass, String properties) {
        try {
            Class.forName(mainClass).getMethod("main", String[].class).invoke(null, (Object) new String[] {properties});
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(mainClass + " failed", e);
        }
    }
}
