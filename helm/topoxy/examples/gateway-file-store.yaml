# A single gateway that stores descriptions on a volume. For clusters in which it cannot create a topic.
allowHiddenAddresses: true    # only if no ACL names a host, because brokers see the gateway's address
bootstrapServers: kafka:9092
replicas: 1
podDisruptionBudget:
  enabled: false
store:
  type: file
persistence:
  enabled: true
