# A gateway without TLS, for clients inside the cluster.
allowHiddenAddresses: true    # only if no ACL names a host, because brokers see the gateway's address
bootstrapServers: kafka-0.kafka:9092,kafka-1.kafka:9092,kafka-2.kafka:9092
