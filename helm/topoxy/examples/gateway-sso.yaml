# A gateway in each of three zones, and a viewer with single sign-on. Applications keep their own credentials.
# Requires Kubernetes 1.31 for trafficDistribution.
allowHiddenAddresses: true    # only if no ACL names a host, because brokers see the gateway's address
replicas: 3
service:
  trafficDistribution: PreferClose
tls:
  enabled: true
  existingSecret: topoxy-tls
upstream:
  commandConfig:
    existingSecret: topoxy-kafka
admin:
  existingSecret: topoxy-admin
viewer:
  enabled: true
  admin:
    existingSecret: topoxy-admin
    sso:
      roles:
        - {groups: platform, role: administer}
        - {groups: team-orders, role: view, applications: [orders-*]}
  networkPolicy:
    enabled: true
oauth2Proxy:
  enabled: true
  url: https://topoxy.example.com
  issuerUrl: https://login.example.com/realms/example
  existingSecret: topoxy-sso
networkPolicy:
  enabled: true
  users:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: ingress
