# Adds a sidecar to every pod with the label topoxy.dev/inject: "true". The sidecar logs in to the brokers,
# so the applications use security.protocol=PLAINTEXT.
mode: sidecar
bootstrapServers: kafka-bootstrap.kafka:9093
upstream:
  tls:
    enabled: true
    caSecret: kafka-ca
  sasl:
    mechanism: SCRAM-SHA-512
    username: orders
    existingSecret: kafka-user
resources:
  requests:
    cpu: 50m
    memory: 160Mi
