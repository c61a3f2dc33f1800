package com.example;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;

/** Counts the orders of each product. */
@ApplicationScoped
public class OrdersTopology {

    @Produces
    public Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("quarkus-orders.in", Consumed.with(Serdes.String(), Serdes.String()))
                .filter((customer, product) -> product != null, Named.as("has-product"))
                .groupBy((customer, product) -> product, Grouped.with("by-product", Serdes.String(), Serdes.String()))
                .count(Materialized.as("totals"))
                .toStream()
                .to("quarkus-orders.out", Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }
}
