# Invalid configurations and their errors, for ConfigErrorsTest.

- name: host names without TLS, with an IP address as listener
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        brokers: {hosts: b-$(nodeId).example.com}
  errors:
    - >-
      3:5: clusters[0].listen: '127.0.0.1:19092' is an IP address, but brokers.hosts requires a host name: set
      advertised to a name such as kafka.example.com:19092
    - >-
      4:22: clusters[0].brokers.hosts: requires TLS, because clients send the host name only with TLS: add the
      section tls, or set ports instead

- name: host names without the node id, together with ports
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        brokers: {hosts: b.example.com, ports: 19093-19095}
  errors:
    - >-
      4:22: clusters[0].brokers.hosts: 'b.example.com' is not a host name with $(nodeId) in its first part: use
      a value like broker-$(nodeId).example.com

- name: invalid cluster name, reported once
  config: |
    clusters:
      - name: my cluster
        bootstrap.servers: b:9092
  errors:
    - >-
      2:11: clusters[0].name: 'my cluster' is not a name: specify up to 100 letters, digits, '.', '_' or '-'

- name: not a port range
  config: |
    clusters:
      - name: main
        bootstrap.servers: b:9092
        brokers:
          ports: abc
  errors:
    - >-
      5:14: clusters[0].brokers.ports: 'abc' is not a port range: specify first-last, like 19093-19153

- name: reversed range
  config: |
    clusters:
      - brokers: {ports: 19100-19093}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:22: clusters[0].brokers.ports: '19100-19093' is not in ascending order: put the lower port first

- name: port above 65535
  config: |
    clusters:
      - brokers: {ports: 19100-70000}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:22: clusters[0].brokers.ports: '70000' is not a port: specify a number from 1 to 65535

- name: missing servers
  config: |
    clusters:
      - name: main
  errors:
    - >-
      2:5: clusters[0]: bootstrap.servers is missing: specify host:port, or several, as a list or separated by commas

- name: not host:port
  config: |
    clusters:
      - listen: localhost
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: 'localhost' is not host:port: specify host:port, like broker1:9092

- name: one invalid server among valid ones
  config: |
    clusters:
      - bootstrap.servers: [a:1, 'b:x']
  errors:
    - >-
      2:30: clusters[0].bootstrap.servers: 'b:x': the port is not a number from 0 to 65535: specify host:port, like
      broker1:9092

- name: servers that are only commas
  config: |
    clusters:
      - bootstrap.servers: ' , '
  errors:
    - >-
      2:24: clusters[0].bootstrap.servers: is empty: specify host:port, like broker1:9092

- name: port 0
  config: |
    clusters:
      - listen: a:0
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: 'a:0': port 0 is not allowed: use 1 to 65535

- name: wildcard without advertised
  config: |
    clusters:
      - listen: 0.0.0.0:19092
        bootstrap.servers: b:9092
        allow.hidden.addresses: true
  errors:
    - >-
      2:13: clusters[0].listen: '0.0.0.0:19092' is a wildcard address, which clients cannot connect to: set
      advertised to the host:port that clients connect to

- name: wildcard of IPv6 without advertised
  config: |
    clusters:
      - listen: '[::]:19092'
        bootstrap.servers: b:9092
        allow.hidden.addresses: true
  errors:
    - >-
      2:13: clusters[0].listen: '[::]:19092' is a wildcard address, which clients cannot connect to: set advertised
      to the host:port that clients connect to

- name: wildcard as advertised address
  config: |
    clusters:
      - advertised: 0.0.0.0:19092
        bootstrap.servers: b:9092
  errors:
    - >-
      2:17: clusters[0].advertised: '0.0.0.0:19092' is a wildcard address, which clients cannot connect to: set the
      host:port that clients connect to

- name: automatic ports above 65535
  config: |
    clusters:
      - listen: a:65500
        bootstrap.servers: b:9092
  errors:
    - >-
      2:13: clusters[0].listen: the 61 ports after 65500 exceed 65535: choose a lower port, or set brokers.ports

- name: advertised ports above 65535
  config: |
    clusters:
      - advertised: a:65530
        bootstrap.servers: b:9092
  errors:
    - >-
      2:17: clusters[0].advertised: shifts the ports of the brokers by 46438, like the port of listen, to
      65531-65591: choose ports so that all stay within 1-65535

- name: port range contains the listener
  config: |
    clusters:
      - listen: localhost:19093
        brokers: {ports: 19090-19099}
        bootstrap.servers: b:9092
  errors:
    - >-
      3:22: clusters[0].brokers.ports: contain port 19093, which listen uses: choose other ports

- name: first node id without a range
  config: |
    clusters:
      - brokers: {node.id.first: 3}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:30: clusters[0].brokers.node.id.first: requires a range of ports: set ports to a range such as 19093-19153,
      or remove this setting

- name: first node id together with a map of ports
  config: |
    clusters:
      - brokers: {ports: {1: 19093}, node.id.first: 3}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:49: clusters[0].brokers.node.id.first: requires a range of ports: set ports to a range such as 19093-19153,
      or remove this setting

- name: invalid entries in a map of ports
  config: |
    clusters:
      - brokers: {ports: {a: 19093, 1: 7, 2: 7, 3: x}}
        bootstrap.servers: b:9092
  errors:
    - >-
      2:23: clusters[0].brokers.ports.a: 'a' is not a node id: specify a number from 0 to 2147483647
    - >-
      2:42: clusters[0].brokers.ports.2: port 7 is already used for another node
    - >-
      2:48: clusters[0].brokers.ports.3: 'x' is not a port: specify a number from 1 to 65535

- name: overlapping clusters
  config: |
    clusters:
      - {name: a, bootstrap.servers: 'x:1', listen: 'localhost:19092'}
      - {name: b, bootstrap.servers: 'y:1', listen: '127.0.0.1:19100'}
  errors:
    - >-
      3:49: clusters[1].listen: cluster 'b' uses 127.0.0.1 ports 19100-19161, which overlaps cluster 'a' on
      localhost ports 19092-19153: change the ports of one of them

- name: several clusters without names
  config: |
    clusters:
      - {bootstrap.servers: 'x:1', listen: 'localhost:1000'}
      - {name: b, bootstrap.servers: 'y:1', listen: 'localhost:2000'}
  errors:
    - >-
      2:5: clusters[0]: name is missing: it is required if there are several clusters

- name: the same name twice
  config: |
    clusters:
      - {name: b, bootstrap.servers: 'x:1', listen: 'localhost:1000'}
      - {name: b, bootstrap.servers: 'y:1', listen: 'localhost:2000'}
  errors:
    - >-
      3:12: clusters[1].name: 'b' is already the name of clusters[0]: choose another name

- name: bootstrap server that is the proxy under another name
  config: |
    clusters:
      - listen: 0.0.0.0:9092
        advertised: a:9092
        bootstrap.servers: localhost:9092
        allow.hidden.addresses: true
  errors:
    - >-
      4:24: clusters[0].bootstrap.servers: 'localhost:9092' is the address of the proxy: set the addresses of the
      brokers, or change listen

- name: bootstrap server that is the proxy
  config: |
    clusters:
      - listen: a:19092
        bootstrap.servers: [b:9092, A:19092]
        allow.hidden.addresses: true
  errors:
    - >-
      3:24: clusters[0].bootstrap.servers: 'A:19092' is the address of the proxy: set the addresses of the brokers,
      or change listen
