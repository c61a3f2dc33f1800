import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Named;

/** Creates the topic topoxy-hello, and greets each name in it. Kafka Streams 4.4 sends this topology by itself. */
public final class Hello {
    private static final String SERVERS = System.getenv().getOrDefault("BOOTSTRAP_SERVERS", "127.0.0.1:19092");
    private static final String TOPIC = "topoxy-hello";

    private Hello() {}

    public static void main(String[] args) throws ExecutionException, InterruptedException {
        // Kafka Streams logs a rejected description as a warning, which Log4j hides by default.
        System.setProperty("log4j2.level", "WARN");

        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "topoxy-hello");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, SERVERS);
        settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        createTopic(settings);

        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(TOPIC, Consumed.with(Serdes.String(), Serdes.String()).withName("names"))
                .foreach((key, name) -> System.out.println("Hello, " + name), Named.as("print"));

        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        streams.setStateListener((now, before) -> System.out.println("topoxy-hello: " + now));
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }

    private static void createTopic(Properties settings) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(settings)) {
            if (!admin.listTopics().names().get().contains(TOPIC)) {
                NewTopic topic = new NewTopic(TOPIC, Optional.of(1), Optional.empty());
                admin.createTopics(List.of(topic)).all().get();
            }
        }
    }
}
