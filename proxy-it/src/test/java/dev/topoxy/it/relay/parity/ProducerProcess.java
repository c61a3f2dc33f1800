package dev.topoxy.it.relay.parity;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Python;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A process that runs all producers of one library, with a hosts file of its own. Each line of its input has a topic,
 * and either the settings of a new producer, or nothing to stop that. It ends with its input.
 */
final class ProducerProcess implements AutoCloseable {

    private static final String LIBRDKAFKA = """
            import sys, threading
            from confluent_kafka import Producer

            def produce(topic, settings, stopped):
                # Each lookup shuffles the addresses of a name, so the same broken one could be tried again and again.
                # librdkafka holds this time as microseconds in an int: above 35 minutes, it would cache nothing.
                producer = Producer({**settings, 'broker.address.ttl': 1800000})
                key = 0
                while not stopped.wait(0.25):
                    key += 1
                    producer.produce(topic, key=str(key), value='')
                    producer.poll(0)

            running = {}
            for line in sys.stdin:
                topic, *settings = line.rstrip('\\n').split('\\t')
                if settings:
                    running[topic] = threading.Event()
                    arguments = (topic, dict(each.split('=', 1) for each in settings), running[topic])
                    threading.Thread(target=produce, args=arguments, daemon=True).start()
                else:
                    running.pop(topic).set()
            """;

    private final Process process;
    private final PrintStream input;

    private ProducerProcess(List<String> command, Path log) throws IOException {
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    static ProducerProcess java(Path hosts, Path log) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ChildJvm.shortLived("-Xmx256m", Fault.NO_DNS_CACHE, "-Djdk.net.hosts.file=" + hosts));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ProducerProcess.class.getName()));
        return new ProducerProcess(command, log);
    }

    static ProducerProcess librdkafka(Path hosts, Path log) throws IOException {
        return new ProducerProcess(python(hosts, LIBRDKAFKA), log);
    }

    /** Returns whether the module is installed, and whether this user may give a process a hosts file. */
    static boolean canRunLibrdkafka(Path hosts, Path log) throws InterruptedException {
        try (ProducerProcess trial = new ProducerProcess(python(hosts, "import confluent_kafka"), log)) {
            return trial.process.waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Only this process sees the hosts file, because it has a mount namespace of its own. */
    private static List<String> python(Path hosts, String script) {
        String shell = "mount --bind \"$0\" /etc/hosts && exec \"$@\"";
        return List.of("unshare", "--mount", "sh", "-c", shell, hosts.toString(), Python.INTERPRETER, "-c", script);
    }

    /** Starts a producer that writes four records a second. */
    void start(String topic, Map<String, String> settings) {
        input.println(settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining("\t", topic + "\t", "")));
    }

    void stop(String topic) {
        input.println(topic);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws IOException {
        Map<String, Thread> running = new HashMap<>();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            List<String> words = List.of(line.split("\t", -1));
            String topic = words.get(0);
            Map<String, Object> settings = new HashMap<>();
            words.stream().skip(1).map(each -> each.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
            if (settings.isEmpty()) {
                Objects.requireNonNull(running.remove(topic)).interrupt();
            } else {
                Thread thread = new Thread(() -> produce(topic, settings), topic);
                running.put(topic, thread);
                thread.start();
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void produce(String topic, Map<String, Object> settings) {
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            for (int key = 0; ; key++) {
                var unused = producer.send(new ProducerRecord<>(topic, Integer.toString(key), ""));
                Thread.sleep(250);
            }
        } catch (InterruptedException | InterruptException e) {
            // Closing waits for the producer's thread, which needs a cleared flag.
            Thread.interrupted();
            producer.close(Duration.ZERO);
        }
    }
}
