# Invalid configurations and their errors, for ConfigErrorsTest.

- name: unknown key that resembles another one
  config: |
    clusters:
      - bootstrap.server: b:9092
        bootstrap.servers: b:9092
  errors:
    - >-
      2:5: clusters[0].bootstrap.server: is unknown: did you mean bootstrap.servers?

- name: unknown key that is the end of another one
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        topology.description:
          max.bytes: 1
  errors:
    - >-
      5:7: clusters[0].topology.description.max.bytes: is unknown: did you mean
      group.streams.topology.description.max.bytes?

- name: key in the wrong map
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        connect.timeout.ms: 1
  errors:
    - >-
      4:5: clusters[0].connect.timeout.ms: is in the wrong section: move it to the top level of the file

- name: unknown key that resembles no other
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        brokers: {zzzzzz: 1}
  errors:
    - >-
      4:15: clusters[0].brokers.zzzzzz: is unknown: valid settings are ports, node.id.first, hosts

- name: duplicate key
  config: |
    clusters:
      - listen: localhost:1
        listen: localhost:1
        bootstrap.servers: b:9092
  errors:
    - >-
      3:5: clusters[0].listen: is already set at FILE:2:5: remove one

- name: missing clusters
  config: |
    event.loop.threads: 1
  errors:
    - >-
      1:1: clusters: is missing: list at least one cluster

- name: clusters is a map
  config: |
    clusters:
      bootstrap.servers: b:9092
  errors:
    - >-
      2:3: clusters: is not a list of clusters: begin each cluster with a dash, like '- bootstrap.servers:
      broker1:9092'

- name: cluster is a string
  config: |
    clusters:
      - main
  errors:
    - >-
      2:5: clusters[0]: is a single value: specify a map of name, bootstrap.servers, listen, advertised, allow.plaintext,
      allow.hidden.addresses, max.connections, streams.repairs, monitor.applications, broker.queries, discover, export.discovered,
      topology.changes, topology.changes.groups, topology.changes.timeout.ms,
      topology.changes.min.broker.version, proxy.protocol, proxy.protocol.trusted, brokers, tls, upstream,
      topology.description, telemetry

- name: release of the brokers without its patch level
  config: |
    clusters:
      - bootstrap.servers: b1:9092
        topology.changes.min.broker.version: 4.2
  errors:
    - >-
      3:42: clusters[0].topology.changes.min.broker.version: '4.2' is not a release of Kafka with its patch level,
      such as 4.2.1

- name: no value
  config: |
    clusters:
      - listen:
        bootstrap.servers: b:9092
  errors:
    - >-
      2:12: clusters[0].listen: has no value: specify host:port, or remove the setting

- name: list instead of a string
  config: |
    clusters:
      - listen: [a]
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: is a list: specify host:port

- name: empty list
  config: |
    clusters:
      - proxy.protocol: allowed
        proxy.protocol.trusted: []
        bootstrap.servers: b:9092
  errors:
    - >-
      3:29: clusters[0].proxy.protocol.trusted: is an empty list: specify subnets like 10.0.0.0/8, or remove the
      setting

- name: control characters are escaped
  config: |
    clusters:
      - listen: "a\e[31m:1"
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: 'a\u001b[31m:1': 'a\u001b[31m' is not a host name

- name: unset variable
  config: |
    clusters:
      - listen: a:${NO_PORT}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: environment variable NO_PORT is not set: set it, or use ${NO_PORT:-default}

- name: many errors in the order of the file
  config: |
    nonsense: 1
    clusters:
      - listen: x
        bootstrap.servers: y
    event.loop.threads: many
  errors:
    - >-
      1:1: nonsense: is unknown: valid settings are mode, startup.fail.fast, startup.tls.check.timeout.ms,
      socket.request.max.bytes, connect.timeout.ms,
      handshake.timeout.ms, event.loop.threads, shutdown.delay.ms, shutdown.deadline.ms, admin, limits, tcp,
      clusters, normal, webhook
    - >-
      3:13: clusters[0].listen: 'x' is not host:port: specify host:port, like broker1:9092
    - >-
      4:24: clusters[0].bootstrap.servers: 'y' is not host:port: specify host:port, like broker1:9092
    - >-
      5:21: event.loop.threads: 'many' is not a number of threads: specify a number from 0 to 1024
