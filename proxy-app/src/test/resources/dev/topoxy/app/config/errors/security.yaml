# Invalid configurations and their errors, for ConfigErrorsTest.

- name: login without a password
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        upstream: {sasl: {sasl.mechanism: SCRAM-SHA-256}}
  errors:
    - >-
      4:22: clusters[0].upstream.sasl: SCRAM-SHA-256 needs sasl.username: set it
    - >-
      4:22: clusters[0].upstream.sasl: SCRAM-SHA-256 needs sasl.password: set it, or sasl.password.file

- name: OAUTHBEARER without a token endpoint, and an unknown mechanism
  config: |
    clusters:
      - name: a
        bootstrap.servers: b:9092
        upstream: {sasl: {sasl.mechanism: OAUTHBEARER, sasl.oauthbearer.client.credentials.client.id: me}}
      - name: b
        listen: 127.0.0.1:29092
        bootstrap.servers: b:9092
        upstream: {sasl: {sasl.mechanism: GSSAPI}}
  errors:
    - >-
      4:22: clusters[0].upstream.sasl: OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url: set it
    - >-
      4:22: clusters[0].upstream.sasl: OAUTHBEARER needs sasl.oauthbearer.client.credentials.client.secret: set it,
      or sasl.oauthbearer.client.credentials.client.secret.file
    - >-
      8:39: clusters[1].upstream.sasl.sasl.mechanism: 'GSSAPI' is invalid: use one of PLAIN, SCRAM-SHA-256,
      SCRAM-SHA-512, OAUTHBEARER

- name: a callback handler for another mechanism
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        upstream: {sasl: {sasl.mechanism: PLAIN, sasl.login.callback.handler.class: a.B}}
  errors:
    - >-
      4:81: clusters[0].upstream.sasl.sasl.login.callback.handler.class: requires sasl.mechanism OAUTHBEARER and
      cannot be combined with sasl.oauthbearer.token.endpoint.url: change these settings, or remove this one

- name: tls without a key
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        tls: {ssl.client.auth: none}
  errors:
    - >-
      4:10: clusters[0].tls: has no private key: set ssl.keystore.location, or ssl.certificate.location and
      ssl.key.location

- name: missing key file, and a certificate without a key
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        tls: {ssl.certificate.location: /no/tls.crt}
  errors:
    - >-
      4:37: clusters[0].tls.ssl.certificate.location: '/no/tls.crt' is not a readable file: check the path and its
      permissions
    - >-
      4:37: clusters[0].tls.ssl.certificate.location: needs one private key per certificate: set the same number of
      files in ssl.certificate.location and ssl.key.location

- name: client certificates without a trusted CA
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        tls: {ssl.client.auth: required, ssl.keystore.location: /proc/self/cmdline}
  errors:
    - >-
      4:28: clusters[0].tls.ssl.client.auth: requests client certificates, but has no CA to verify them: set
      ssl.truststore.location

- name: password and password file
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        upstream: {tls: {ssl.key.password: secret, ssl.key.password.file: /proc/self/cmdline}}
  errors:
    - >-
      4:71: clusters[0].upstream.tls.ssl.key.password.file: cannot be combined with ssl.key.password: remove one of
      them

- name: outdated TLS version, and invalid mapping rules
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        tls: {ssl.enabled.protocols: 'TLSv1.2,TLSv1.1', ssl.keystore.location: /proc/self/cmdline, ssl.principal.mapping.rules: nonsense}
  errors:
    - >-
      4:34: clusters[0].tls.ssl.enabled.protocols: 'TLSv1.1' is invalid: use one of TLSv1.2, TLSv1.3
    - >-
      4:125: clusters[0].tls.ssl.principal.mapping.rules: 'nonsense' is not a list of rules: specify DEFAULT, or rules
      like RULE:^CN=([^,]+),.*$/$1/

- name: trusted subnets without the PROXY protocol
  config: |
    clusters:
      -
        bootstrap.servers: b:9092
        proxy.protocol.trusted: [10.0.0.0/8, 10.0.0.0/99]
  errors:
    - >-
      4:29: clusters[0].proxy.protocol.trusted: requires proxy.protocol: set that to allowed or required, or remove
      this setting
    - >-
      4:42: clusters[0].proxy.protocol.trusted: '10.0.0.0/99' is not a subnet: use a value like 10.0.0.0/8 or an
      address like 10.1.2.3
