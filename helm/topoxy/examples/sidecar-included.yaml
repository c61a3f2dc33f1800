# For a chart that depends on this one and includes the sidecar in its pods.
mode: sidecar
bootstrapServers: kafka:9092
injection:
  enabled: false
resources:
  requests:
    cpu: 50m
    memory: 160Mi
