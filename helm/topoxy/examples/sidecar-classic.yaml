# Includes the sidecar in the pods of another chart, for Kubernetes before 1.29. The application keeps its own login.
mode: sidecar
bootstrapServers: kafka-bootstrap.kafka:9093
injection:
  enabled: false
sidecar:
  native: false
upstream:
  tls:
    enabled: true
    caSecret: kafka-ca
store:
  sasl:
    mechanism: SCRAM-SHA-512
    username: orders-topoxy
    existingSecret: orders-topoxy-store-user
admin:
  applications: own
  existingSecret: orders-topoxy-token
