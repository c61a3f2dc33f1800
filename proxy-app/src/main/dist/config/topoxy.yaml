# The configuration of Topoxy. docs/configuration.md lists all settings with their defaults.
# Check it with: bin/topoxy --config config/topoxy.yaml --check

clusters:
  - name: main

    # One or more brokers of the cluster.
    bootstrap.servers: ${BOOTSTRAP_SERVERS:-localhost:9092}

    # The bootstrap.servers of your applications. The brokers use the following 61 ports.
    listen: 127.0.0.1:19092

    # To serve other machines, listen on all addresses and set the address that clients connect to:
    # listen: 0.0.0.0:19092
    # advertised: proxy.example.com:19092
    # The brokers then see Topoxy's IP address instead of each client's. If no ACL names a host, accept that:
    # allow.hidden.addresses: true

    # One port per broker instead of the automatic choice: node 0 at the first port, node 1 at the next.
    # brokers:
    #   ports: 19093-19153
    #   node.id.first: 0

    # TLS for clients and brokers, see docs/security.md.
    # tls:
    #   ssl.certificate.location: /etc/topoxy/tls.crt
    #   ssl.key.location: /etc/topoxy/tls.key
    # upstream:
    #   tls:
    #     ssl.truststore.location: /etc/topoxy/brokers-ca.pem

    topology.description:
      # file (in data/), kafka, memory, none, or the class of a plugin in plugins/.
      # group.streams.topology.description.class: file

      # Largest topology description in bytes. With 0, only the limit of 4 MiB for a request applies.
      group.streams.topology.description.max.bytes: 358400

      # Behavior for brokers 4.4 and newer: auto, always-proxy or never.
      native: auto

# connect.timeout.ms: 10000
# event.loop.threads: 0
