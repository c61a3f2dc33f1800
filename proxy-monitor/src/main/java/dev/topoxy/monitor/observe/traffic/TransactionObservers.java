package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Creates the observers that follow the transactions of the producer on one connection. They read the relayed
 * InitProducerId, Produce, TxnOffsetCommit and EndTxn messages.
 */
final class TransactionObservers {
    private TransactionObservers() {}

    static List<FieldObserver> of(ConnectionTraffic client) {
        return List.of(new Start(client), new Writes(client), new Commits(client), new End(client));
    }

    private record Start(ConnectionTraffic client) implements FieldObserver {
        private static final Field ID = Field.inRequest(ApiKeys.INIT_PRODUCER_ID, "transactional_id");
        private static final Field TIMEOUT = Field.inRequest(ApiKeys.INIT_PRODUCER_ID, "transaction_timeout_ms");
        private static final Field ERROR = Field.inResponse(ApiKeys.INIT_PRODUCER_ID, "error_code");
        private static final FieldSelection FIELDS = FieldSelection.of(ID, TIMEOUT, ERROR);

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public void responseEnded(Exchange exchange) {
            if (exchange.number(ERROR) == 0 && exchange.number(ID) > 0) {
                client.producer(exchange.text(ID)).initialized((int) exchange.number(TIMEOUT));
            }
        }
    }

    private static final class Writes implements FieldObserver {
        private static final Field ID = Field.inRequest(ApiKeys.PRODUCE, "transactional_id");
        private static final Field TOPIC = Field.inResponse(ApiKeys.PRODUCE, "responses.name");
        private static final Field TOPIC_ID = Field.inResponse(ApiKeys.PRODUCE, "responses.topic_id");
        private static final Field PARTITIONS = Field.inResponse(ApiKeys.PRODUCE, "responses.partition_responses");
        private static final Field PARTITION = Field.inResponse(ApiKeys.PRODUCE, PARTITIONS.path() + ".index");
        private static final Field ERROR = Field.inResponse(ApiKeys.PRODUCE, PARTITIONS.path() + ".error_code");
        private static final Field OFFSET = Field.inResponse(ApiKeys.PRODUCE, PARTITIONS.path() + ".base_offset");
        private static final FieldSelection FIELDS =
                FieldSelection.of(ID, TOPIC, TOPIC_ID, PARTITIONS, PARTITION, ERROR, OFFSET);

        private final ConnectionTraffic client;
        private boolean transactional = true;
        private @Nullable String topic;
        private long now;

        Writes(ConnectionTraffic client) {
            this.client = client;
        }

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        /** Returns false once a request has had no transactional id, because the producer is then not transactional. */
        @Override
        public boolean isInterested() {
            return transactional;
        }

        @Override
        public void requestEnded(Exchange exchange) {
            transactional = exchange.number(ID) > 0;
        }

        @Override
        public void arrayStarted(Field array, Exchange exchange) {
            topic = client.names().nameIn(exchange, TOPIC, TOPIC_ID);
            now = client.now();
        }

        @Override
        public void elementEnded(Field array, Exchange exchange) {
            if (exchange.number(ID) <= 0 || exchange.number(ERROR) != 0) {
                return;
            }
            int partition = (int) exchange.number(PARTITION);
            OpenTransactions.Producer producer = client.producer(exchange.text(ID));
            if (topic == null) {
                client.wrote(producer, exchange.uuid(TOPIC_ID), partition, exchange.number(OFFSET));
            } else {
                producer.wrote(topic, partition, exchange.number(OFFSET), now);
            }
        }
    }

    private record Commits(ConnectionTraffic client) implements FieldObserver {
        private static final Field ID = Field.inRequest(ApiKeys.TXN_OFFSET_COMMIT, "transactional_id");
        private static final Field GROUP = Field.inRequest(ApiKeys.TXN_OFFSET_COMMIT, "group_id");
        private static final Field PARTITIONS = Field.inResponse(ApiKeys.TXN_OFFSET_COMMIT, "topics.partitions");
        private static final Field ERROR =
                Field.inResponse(ApiKeys.TXN_OFFSET_COMMIT, PARTITIONS.path() + ".error_code");
        private static final FieldSelection FIELDS = FieldSelection.of(ID, GROUP, PARTITIONS, ERROR);

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public void elementEnded(Field array, Exchange exchange) {
            if (exchange.number(ERROR) == 0 && !client.link().name().isStreams()) {
                client.offsetsAccepted(exchange.text(ID), exchange.text(GROUP));
            }
        }
    }

    private record End(ConnectionTraffic client) implements FieldObserver {
        private static final Field ID = Field.inRequest(ApiKeys.END_TXN, "transactional_id");
        private static final Field COMMITTED = Field.inRequest(ApiKeys.END_TXN, "committed");
        private static final Field ERROR = Field.inResponse(ApiKeys.END_TXN, "error_code");
        private static final FieldSelection FIELDS = FieldSelection.of(ID, COMMITTED, ERROR);

        @Override
        public FieldSelection selection() {
            return FIELDS;
        }

        @Override
        public void responseEnded(Exchange exchange) {
            if (exchange.number(ERROR) == 0) {
                client.transactionEnded(exchange.text(ID), exchange.number(COMMITTED) != 0);
            }
        }
    }
}
