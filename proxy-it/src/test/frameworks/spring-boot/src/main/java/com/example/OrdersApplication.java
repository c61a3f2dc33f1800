package com.example;

import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafkaStreams;
import org.springframework.kafka.config.StreamsBuilderFactoryBean;

/** Counts the orders of each product, and prints the tasks of its threads. */
@SpringBootApplication
@EnableKafkaStreams
public class OrdersApplication {

    public static void main(String[] args) throws InterruptedException {
        KafkaStreams streams = SpringApplication.run(OrdersApplication.class, args)
                .getBean(StreamsBuilderFactoryBean.class)
                .getKafkaStreams();
        while (true) {
            for (ThreadMetadata thread : streams.metadataForLocalThreads()) {
                List<String> tasks = thread.activeTasks().stream()
                        .map(task -> task.taskId().toString())
                        .sorted()
                        .toList();
                System.out.println("Tasks of " + thread.consumerClientId() + ": " + tasks);
            }
            Thread.sleep(500);
        }
    }

    @Bean
    KStream<String, String> orders(StreamsBuilder builder) {
        KStream<String, String> orders =
                builder.stream("spring-orders.in", Consumed.with(Serdes.String(), Serdes.String()));
        orders.filter((customer, product) -> product != null, Named.as("has-product"))
                .groupBy((customer, product) -> product, Grouped.with("by-product", Serdes.String(), Serdes.String()))
                .count(Materialized.as("totals"))
                .toStream()
                .to("spring-orders.out", Produced.with(Serdes.String(), Serdes.Long()));
        return orders;
    }
}
