# `gateway` installs a Deployment that applications connect to. `sidecar` adds a container to labeled pods, or provides
# templates for other charts.
mode: gateway

# Brokers of the cluster as `host:port`, separated by commas. Required unless `upstream.commandConfig` has them.
bootstrapServers: ""

# Required for a gateway. Accepts that the brokers see the gateway's IP address instead of each client's. Set it only if no
# ACL names a host.
allowHiddenAddresses: false

# Name of the cluster in logs and metrics.
clusterName: main

# Replaces the name of the chart in object names.
nameOverride: ""
# Replaces the names of release and chart in object names.
fullnameOverride: ""
# Labels for all objects.
commonLabels: {}
# DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

image:
  # Repository to which you have pushed the image. The default only finds an image that you have loaded into the nodes.
  repository: localhost/topoxy
  # Image tag. Defaults to the appVersion of the chart.
  tag: ""
  # Image digest (`sha256:…`), used instead of the tag.
  digest: ""
  # `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
  # Names of Secrets for the image registry. Sidecars need them in the namespace of their pod.
  pullSecrets: []

# Top-level settings of Topoxy, such as `limits` or `connect.timeout.ms`. See docs/configuration.md. The chart sets
# `clusters`, `admin` and `shutdown.…` from other values.
settings: {}
# Settings of the cluster, such as `max.connections`, `proxy.protocol` or `topology.description`. See `clusters[]` in
# docs/configuration.md.
clusterSettings: {}

monitor:
  # `false` turns off the monitoring of applications. Topology descriptions and reviewed deployments keep working.
  applications: true

store:
  # Store for topology descriptions: `kafka` (a topic, shared by all proxies), `file` (requires one gateway replica and
  # `persistence`), `memory`, `none`, or the class of a plugin.
  type: kafka
  # Settings of the store, such as `topic`. See docs/stores.md. Values can contain `${VARIABLE}` from `env`.
  config: {}
  # Gives each namespace its own topics in the `kafka` store. The viewer reads the topics of all namespaces.
  topicsPerNamespace: false
  # Secret for a plugin, such as its password. Its keys become files in `/etc/topoxy/plugin`. The viewer does not get it.
  pluginSecret: ""
  kafkaCopy:
    # Copies the descriptions that a plugin accepts to a `kafka` store, which provides history, timelines and the
    # viewer's data. Implied by `viewer.enabled`.
    enabled: false
    # Settings of that `kafka` store, such as `topic`.
    config: {}
  sasl:
    # SASL mechanism of the `kafka` store: `PLAIN`, `SCRAM-SHA-256` or `SCRAM-SHA-512`. If empty, the store uses the
    # credentials in `upstream`.
    mechanism: ""
    # User name of the `kafka` store.
    username: ""
    # Secret with the password.
    existingSecret: ""
    # Key of the password in the Secret.
    key: password
  tls:
    # Secret with `tls.crt` and `tls.key` of the `kafka` store. Defaults to `upstream.tls.clientSecret`.
    clientSecret: ""

persistence:
  # Creates a volume for the `file` store of the gateway.
  enabled: false
  # Uses an existing PersistentVolumeClaim.
  existingClaim: ""
  # Size of the new PersistentVolumeClaim. It is kept when the release is uninstalled.
  size: 1Gi
  # Storage class. Defaults to the default class.
  storageClass: ""

brokers:
  # Lowest node id that clients can connect to.
  firstNodeId: 0
  # Number of node ids, starting with `firstNodeId`. Include future brokers. `auto` means 61, or 6 with `access: sni` or
  # a `service.type` other than `ClusterIP`. With `firstNodeId: 0`, these 61 ports serve any node id, modulo 61.
  count: auto

# How clients reach individual brokers: `ports` (one port per broker) or `sni` (one host name per broker, requires
# `tls`).
access: ports
# Host name that clients connect to. Defaults to the DNS name of the Service.
advertisedHost: ""
# Host names of the brokers with `access: sni`, such as `broker-$(nodeId).example.com`. You must create their DNS
# records. By default, each broker gets a Service.
brokerHosts: ""

service:
  # `ClusterIP`, `NodePort` or `LoadBalancer`.
  type: ClusterIP
  # Bootstrap port of the gateway. With `access: ports`, the next `brokers.count` ports lead to the brokers.
  port: 9092
  # Annotations for the Services.
  annotations: {}
  # Load balancer class for `type: LoadBalancer`.
  loadBalancerClass: ""
  # Allowed client addresses for `type: LoadBalancer`, such as `10.0.0.0/8`.
  loadBalancerSourceRanges: []
  # For `type: LoadBalancer`. `Cluster` hides the clients' addresses from the gateway's logs and limits.
  externalTrafficPolicy: Local
  # `PreferClose` connects pods to a gateway in their own zone, if there is one. Requires Kubernetes 1.31.
  trafficDistribution: ""

tls:
  # Enables TLS for clients of the gateway.
  enabled: false
  # Lets clients connect without TLS although the brokers use it. Set it only if something else protects their passwords
  # and records, such as a service mesh.
  allowPlaintext: false
  # Secret with `tls.crt` and `tls.key`. Required unless `certManager` is enabled.
  existingSecret: ""
  # Key of the CA certificate in the Secret, for `helm test`. If empty, the JDK's default truststore is used.
  caKey: ca.crt
  # Whether clients must present a certificate: `none`, `requested` or `required`.
  clientAuth: none
  # Secret with the CA certificates for client certificates.
  clientCaSecret: ""
  # Key of the CA certificates in the Secret.
  clientCaKey: ca.crt
  # Additional settings of `clusters[].tls`, such as `ssl.enabled.protocols`.
  settings: {}
  certManager:
    # Requests the certificate from cert-manager.
    enabled: false
    issuerRef:
      # Name of the issuer. Required.
      name: ""
      # `Issuer` or `ClusterIssuer`.
      kind: Issuer
      # API group of the issuer.
      group: cert-manager.io
    # Lifetime of the certificate.
    duration: 2160h
    # Time before expiry at which the certificate is renewed. Topoxy reloads it automatically.
    renewBefore: 360h

upstream:
  # Lets every client of a gateway use the credentials in `upstream.sasl`, `upstream.tls.clientSecret` or
  # `upstream.clientCredentialsSecret`. A gateway with any of them requires it, also with `tls.clientAuth`.
  sharedLogin: false
  commandConfig:
    # Secret with Topoxy's own `client.properties`, and the keystores or keytab that the file names by relative paths.
    existingSecret: ""
    # Key of the properties in the Secret.
    key: client.properties
    # With `own`, clients authenticate with their own credentials. With `shared`, all clients act as the principal in
    # this Secret.
    clientLogin: own
  # Secret with a `client.properties` and the files that it names. Topoxy authenticates with these credentials on behalf
  # of all its clients, and does not use them for the store. With injection, a pod names its own Secret in the annotation
  # `topoxy.dev/client-credentials`.
  clientCredentialsSecret: ""
  # Key of the Kerberos configuration, such as `krb5.conf`. It is read from the Secret with the clients' credentials if
  # there is one, otherwise from the Secret of `commandConfig`. If empty, the JVM looks in its default locations.
  krb5Key: ""
  tls:
    # Enables TLS for broker connections.
    enabled: false
    # Secret with the CA certificate of the brokers. If empty, the JDK's default truststore is used.
    caSecret: ""
    # Key of the CA certificate in the Secret.
    caKey: ca.crt
    # Secret with `tls.crt` and `tls.key`, if the brokers require client certificates.
    clientSecret: ""
  sasl:
    # SASL mechanism with which Topoxy authenticates on behalf of all clients: `PLAIN`, `SCRAM-SHA-256`, `SCRAM-SHA-512`
    # or `OAUTHBEARER`. If empty, clients authenticate with their own credentials.
    mechanism: ""
    # User name, or client id for `OAUTHBEARER`.
    username: ""
    # Secret with the password or client secret.
    existingSecret: ""
    # Key of the password in the Secret.
    key: password
    # Token endpoint for `OAUTHBEARER`.
    tokenEndpointUrl: ""
    # Scope for `OAUTHBEARER`, if required.
    scope: ""

admin:
  # Port for health checks, metrics, the API and the web page.
  port: 9190
  # External URL of the web page, for links in alerts. Defaults to `oauth2Proxy.url`.
  url: ""
  # `all`, or `own` to serve only the applications that connect through the pod. Defaults to `own` for sidecars.
  applications: ""
  # Secret with the administrator's token. By default, each container generates its own token when it starts.
  existingSecret: ""
  # Key of the token in the Secret.
  key: token
  # Secret with one key for each name in `admin.tokens`. Changed tokens apply without a restart.
  tokensSecret: ""
  # Tokens with roles, such as `{name: orders, role: view, applications: [orders-*]}`. See docs/security.md.
  tokens: []
  # Single sign-on through a reverse proxy: the settings of `admin.sso`. See docs/security.md.
  sso: {}
  # Host names at which users of `admin.sso` open the page. Not needed with `admin.tls`.
  allowedHosts: []
  # What is served without a token: `health` or `metrics` (includes health).
  open: metrics
  tls:
    # Secret with `tls.crt` and `tls.key` for this port. If empty, the port uses plain HTTP, and tokens are sent
    # without encryption.
    existingSecret: ""
    # Lets Prometheus send `monitoring.token` without TLS. Set it only if something else encrypts that traffic, such as
    # a service mesh.
    allowPlaintext: false

oauth2Proxy:
  # Adds oauth2-proxy to the pod of the viewer, or to the gateways if there is no viewer. Requires `sso.roles` in
  # `viewer.admin` or `admin`.
  enabled: false
  # Image of oauth2-proxy.
  image: quay.io/oauth2-proxy/oauth2-proxy:v7.15.6
  # Port of the oauth2-proxy container and of the Service. Point your Ingress at this port.
  port: 4180
  # External URL of the web page, such as `https://topoxy.example.com`.
  url: ""
  # Issuer of your OpenID Connect provider.
  issuerUrl: ""
  # Client id at the provider.
  clientId: topoxy
  # Claim of the ID token that lists the user's groups.
  groupsClaim: groups
  # Secret with the keys `client-secret`, `cookie-secret` and `password`.
  existingSecret: ""
  # Additional arguments, such as `--scope=openid email groups`.
  extraArgs: []
  # Resource requests and limits of the oauth2-proxy container.
  resources:
    requests:
      cpu: 10m
      memory: 32Mi
    limits:
      memory: 128Mi

# Time that a container may take to start before Kubernetes restarts it.
startupSeconds: 300

# Lets OpenShift assign the user and group ids. The chart detects OpenShift unless it is rendered without cluster access.
openshift: false

shutdown:
  # Time after SIGTERM during which a gateway still accepts connections, so that endpoints can be updated. A
  # non-native sidecar waits this long for the application to stop.
  delaySeconds: 10
  # Time that in-flight requests have to complete. The pod's termination grace period is the sum of both values plus 5
  # seconds.
  deadlineSeconds: 20

# `ERROR`, `WARN`, `INFO`, `DEBUG` or `TRACE`.
logLevel: INFO
# `text` or `json`.
logFormat: text

jvm:
  # Maximum heap size, such as `2g`. By default, 35 % of the memory limit, and at most `1g`.
  heap: ""
  # Maximum memory for network buffers. By default, as much as the heap, or `256m` if `jvm.heap` is set.
  directMemory: ""
  # Additional JVM options. To change the garbage collector, start with `-XX:-UseSerialGC`.
  options: []

resources:
  # Resource requests of each container. `memory: auto` means 256Mi for a gateway and 128Mi for a sidecar.
  requests:
    cpu: 100m
    memory: auto
  # Resource limits of each container. `memory: auto` means 1536Mi for a gateway and
  # 512Mi for a sidecar. A CPU limit would only increase latency.
  limits:
    memory: auto

# Additional environment variables, for `${VARIABLE}` in settings.
env: []
# Additional volumes, for example with plugins.
extraVolumes: []
# Mounts for `extraVolumes`. Mount plugins at `/opt/topoxy/plugins`.
extraVolumeMounts: []

# Number of gateways. Ignored with `autoscaling`.
replicas: 2
autoscaling:
  # Creates a HorizontalPodAutoscaler.
  enabled: false
  # Minimum number of gateways.
  minReplicas: 2
  # Maximum number of gateways.
  maxReplicas: 6
  # Target CPU usage, in percent of `resources.requests.cpu`.
  targetCPUUtilizationPercentage: 70
podDisruptionBudget:
  # Creates a PodDisruptionBudget.
  enabled: true
  # Number or percentage of gateways that may be unavailable at the same time.
  maxUnavailable: 1
# Replaces the default constraints, which spread gateways over zones and nodes.
topologySpreadConstraints: []
# Node selector of the gateway pods.
nodeSelector: {}
# Tolerations of the gateway pods.
tolerations: []
# Affinity of the gateway pods.
affinity: {}
# Priority class of the gateway pods.
priorityClassName: ""
# Annotations of the gateway pods.
podAnnotations: {}
# Labels of the gateway pods.
podLabels: {}

serviceAccount:
  # Creates a ServiceAccount without permissions for the gateway. Its token is not mounted.
  create: true
  # Name of the ServiceAccount. Defaults to the name of the release.
  name: ""
  # Annotations of the ServiceAccount.
  annotations: {}

networkPolicy:
  # Creates a NetworkPolicy that restricts the traffic of the gateway to the following peers.
  enabled: false
  # Peers that may connect as Kafka clients. If empty, all peers are allowed.
  clients: []
  # Peers that may connect to the admin port. If empty, only the kubelet's probes are allowed.
  monitoring: []
  # Peers that may connect to oauth2-proxy, such as your ingress controller. If empty, all peers are allowed.
  users: []
  # Peers that the pods may connect to, in addition to DNS. List the brokers, and any Kerberos KDC, identity provider or
  # webhook that Topoxy uses. If empty, egress is not restricted.
  brokers: []

webhook:
  # Secret with the URLs of webhooks. With more than one proxy, this requires `viewer.enabled`. See docs/alerts.md.
  existingSecret: ""
  # Key of the default URL in the Secret. If empty, only `routes` get alerts.
  key: url
  # Webhooks of teams, such as `{applications: [orders-*], key: orders}`.
  routes: []

monitoring:
  # Also scrapes `/metrics/applications`, the lag and rates of applications. Requires `monitoring.token` and
  # `admin.tls`.
  applications: false
  # Name of the token that Prometheus sends for `monitoring.applications`: an entry with the role `view` in
  # `admin.tokens`, and in `viewer.admin.tokens`.
  token: ""
  # TLS configuration of Prometheus for `admin.tls`, such as `ca` and `serverName`.
  tlsConfig: {}
  podMonitor:
    # Creates a PodMonitor for the Prometheus operator. In sidecar mode, it selects the injected containers in all
    # namespaces.
    enabled: false
    # Namespaces in which sidecars are scraped for `monitoring.applications`, each with the token in its own Secret.
    namespaces: []
    # Scrape interval.
    interval: 30s
    # Labels that the Prometheus operator selects.
    labels: {}
  serviceMonitor:
    # Creates a ServiceMonitor instead of a PodMonitor.
    enabled: false
    # Scrape interval.
    interval: 30s
    # Labels that the Prometheus operator selects.
    labels: {}
  prometheusRule:
    # Creates a PrometheusRule with the alerts in docs/monitoring.
    enabled: false
    # Labels that the Prometheus operator selects.
    labels: {}
  dashboard:
    # Creates a ConfigMap with the Grafana dashboard in docs/monitoring.
    enabled: false
    # Labels that Grafana's sidecar selects.
    labels:
      grafana_dashboard: "1"
    # Annotations of the ConfigMap.
    annotations: {}

sidecar:
  # Name of the container.
  name: topoxy
  # Port on 127.0.0.1 that the application uses as `bootstrap.servers`. The next 61 ports lead to the brokers.
  port: 19092
  # Uses a native sidecar (Kubernetes 1.29 or newer). With `false`, the sidecar is a regular container, which must come
  # first in its pod.
  native: true
  # Uses probes that work before the proxy of a service mesh has started. Injection detects Istio and Linkerd by itself.
  serviceMesh: false

viewer:
  # Adds a Deployment and a Service that show the applications of all sidecars. The viewer's pod gets the same service
  # account, labels, annotations, node selector and tolerations as gateway pods.
  enabled: false
  # The viewer's own `existingSecret`, `key`, `tokensSecret`, `tokens`, `sso`, `allowedHosts` and `tls`, as in `admin`.
  # If you set any of them, the viewer inherits only `port`, `url`, `open` and `tls` from `admin`.
  admin: {}
  # Values of `store` that differ for the viewer, such as its own user in `sasl`.
  store: {}
  # Values of `upstream` that differ for the viewer, such as its own `commandConfig`.
  upstream: {}
  # Environment variables of the viewer, in addition to `env`.
  env: []
  networkPolicy:
    # Creates a NetworkPolicy for the viewer, from `networkPolicy.monitoring`, `.users` and `.brokers`.
    enabled: false
  resources:
    # Resource requests of the viewer.
    requests:
      cpu: 100m
      memory: 256Mi
    # Resource limits of the viewer. `memory: auto` means 1536Mi.
    limits:
      memory: auto

injection:
  # In sidecar mode, creates a MutatingAdmissionPolicy that adds the sidecar to labeled pods. Requires Kubernetes 1.36,
  # or 1.34 with the feature gate enabled.
  enabled: true
  # `admissionregistration.k8s.io/v1`, `…/v1beta1` or `…/v1alpha1`. Defaults to the newest version that the cluster
  # supports.
  apiVersion: ""
  # Pods with this label get the sidecar.
  label: topoxy.dev/inject
  # Value of `injection.label`. Must be different for each release.
  labelValue: "true"
  # Restricts the injection to namespaces with these labels.
  namespaceLabels: {}
  # Whether labeled pods are rejected (`Fail`) or created without the sidecar (`Ignore`) if the policy fails.
  failurePolicy: Fail
  redirect:
    # Frameworks whose environment variables are set to point the application at the sidecar: `spring`, `quarkus` or
    # both.
    frameworks: []
    # Additional variables that are set to the address of the sidecar, such as `BOOTSTRAP_SERVERS`.
    bootstrapServersEnv: []
    # `SASL_PLAINTEXT` if applications authenticate with SASL themselves, otherwise `PLAINTEXT`. Required if `upstream`
    # has TLS or credentials. Always `PLAINTEXT` with `upstream.clientCredentialsSecret` or its pod annotation.
    securityProtocol: ""
    # Additional variables that are set to `securityProtocol`.
    securityProtocolEnv: []

patch:
  # Renders `templates/patch.yaml`, which adds the sidecar to the workload with this name. Only for `helm template`.
  name: ""
  # `Deployment`, `StatefulSet`, `DaemonSet`, `Job` or `CronJob`.
  kind: Deployment
  # The container that gets the variables of `injection.redirect`. Defaults to `patch.name`.
  container: ""

test:
  # Secret with the client certificate for `helm test`, if `tls.clientAuth` is `required`.
  clientSecret: ""
  # Key in the Secret that contains both certificate and private key. cert-manager writes it with
  # `additionalOutputFormats: CombinedPEM`.
  clientKey: tls-combined.pem
