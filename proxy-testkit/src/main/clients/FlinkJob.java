import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** Reads a topic with Flink, and commits at each checkpoint. Its arguments are the brokers, the group and the topic. */
public final class FlinkJob {

    private static final long CHECKPOINT_INTERVAL_MS = 3_000;

    private FlinkJob() {}

    public static void main(String[] args) throws Exception {
        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(args[0])
                .setGroupId(args[1])
                .setTopics(args[2])
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        Configuration onLoopback = Configuration.fromMap(Map.of(
                "rest.bind-address", "127.0.0.1",
                "jobmanager.bind-host", "127.0.0.1",
                "taskmanager.bind-host", "127.0.0.1"));
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(1, onLoopback);
        flink.enableCheckpointing(CHECKPOINT_INTERVAL_MS);
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "input").sinkTo(new DiscardingSink<>());
        flink.execute();
    }
}
