# Adds a sidecar to every pod with the label topoxy.dev/inject: "true". Applications keep their own logins, with
# security.protocol=SASL_PLAINTEXT. The Secrets must exist in the namespace of each application.
mode: sidecar
bootstrapServers: kafka-bootstrap.kafka:9093
upstream:
  tls:
    enabled: true
    caSecret: kafka-ca
store:
  sasl:
    mechanism: SCRAM-SHA-512
    username: topoxy-sidecar
    existingSecret: topoxy-store-user
admin:
  applications: own
  existingSecret: topoxy-token    # a different token in each namespace
resources:
  requests:
    cpu: 50m
    memory: 160Mi
