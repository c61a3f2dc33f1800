# Invalid configurations and their errors, for ConfigErrorsTest.

- name: TLS of the admin server without a key, and with a setting that only clusters have
  config: |
    admin: {tls: {ssl.principal.mapping.rules: DEFAULT}}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:14: admin.tls: has no private key: set ssl.keystore.location, or ssl.certificate.location and
      ssl.key.location
    - >-
      1:15: admin.tls.ssl.principal.mapping.rules: is in the wrong section: move it to clusters[].tls

- name: admin server without authentication
  config: |
    admin: {listen: '0.0.0.0:9190'}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:17: admin.listen: '0.0.0.0:9190' can be reached from other machines, but no token is set: set admin.token,
      listen on 127.0.0.1, or set admin.insecure: true if access is restricted in another way

- name: short token, which must not be printed
  config: |
    admin: {token: secret}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:16: admin.token: is shorter than 16 characters and could be guessed: create a token with 'openssl rand -hex
      32'

- name: invalid boolean
  config: |
    admin: {insecure: maybe}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:19: admin.insecure: 'maybe' is neither true nor false

- name: invalid value of admin.open
  config: |
    admin: {open: all}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:15: admin.open: 'all' is invalid: use one of nothing, health, metrics

- name: not a host name
  config: |
    admin: {allowed.hosts: 'a,b c'}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      1:24: admin.allowed.hosts: 'b c' is not a host name

- name: same port for clients and for the admin server
  config: |
    admin: {listen: '127.0.0.1:19092'}
    clusters:
      -
        bootstrap.servers: b:9092
  errors:
    - >-
      4:5: clusters[0].listen: uses 127.0.0.1 ports 19092-19153, which includes the address of the admin server,
      127.0.0.1:19092: change one of them, or set admin.listen: none
