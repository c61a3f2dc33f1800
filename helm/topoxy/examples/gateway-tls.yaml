# A gateway with TLS for clients and brokers, and one port for all brokers. For clients inside and outside of the cluster.
allowHiddenAddresses: true    # only if no ACL names a host, because brokers see the gateway's address
bootstrapServers: kafka-bootstrap.kafka:9093
access: sni
advertisedHost: kafka.example.com
brokerHosts: broker-$(nodeId).kafka.example.com
brokers:    # the node ids that the certificate covers
  firstNodeId: 0
  count: 6
service:
  type: LoadBalancer
  port: 9093
tls:
  enabled: true
  certManager:
    enabled: true
    issuerRef:
      name: example
      kind: ClusterIssuer
upstream:
  tls:
    enabled: true
    caSecret: kafka-ca
  commandConfig:    # Topoxy's own credentials; applications keep theirs
    existingSecret: topoxy-kafka
admin:
  existingSecret: topoxy-admin
autoscaling:
  enabled: true
networkPolicy:
  enabled: true
  monitoring:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
monitoring:
  podMonitor:
    enabled: true
  prometheusRule:
    enabled: true
  dashboard:
    enabled: true
