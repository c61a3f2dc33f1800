# Sidecars for several teams, a viewer with single sign-on, and Prometheus. Applications keep their own logins.
mode: sidecar
store:
  topicsPerNamespace: true

# Each team's namespace has these three Secrets, with a Kafka user and tokens that no other team has.
upstream:
  commandConfig:
    existingSecret: topoxy-kafka
admin:
  applications: own
  existingSecret: topoxy-token
  tokensSecret: topoxy-tokens
  tokens:
    - {name: prometheus, role: view}

# The Secrets of the viewer and of oauth2-proxy exist only in the namespace of the release.
viewer:
  enabled: true
  upstream:
    commandConfig:
      existingSecret: topoxy-viewer-kafka
  admin:
    existingSecret: topoxy-viewer-token
    tokensSecret: topoxy-viewer-tokens
    tokens:
      - {name: prometheus, role: view}
      - {name: orders-build, role: publish, applications: [orders-*]}
    sso:
      roles:
        - {groups: platform, role: administer}
        - {groups: team-orders, role: view, applications: [orders-*]}
        - {groups: team-payments, role: view, applications: [payments-*]}
  networkPolicy:
    enabled: true
oauth2Proxy:
  enabled: true
  url: https://topoxy.example.com
  issuerUrl: https://login.example.com/realms/example
  existingSecret: topoxy-sso
networkPolicy:
  users:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: ingress
  monitoring:    # everyone who uses a token
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: builds

monitoring:
  applications: true
  token: prometheus
  podMonitor:
    enabled: true
    namespaces: [orders, payments]
