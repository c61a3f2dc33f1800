# A Kafka 4.3.1 broker, Topoxy, and two Kafka Streams 4.4 applications:
#   docker compose -f docker/compose.yaml up --build
# Then open http://127.0.0.1:9190. See docker/README.md.
services:
  kafka:
    image: ${KAFKA_IMAGE:-apache/kafka:4.3.1}
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: "1"
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0"
      KAFKA_GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS: "0"

  topoxy:
    image: ${TOPOXY_IMAGE:-localhost/topoxy:latest}
    build:
      context: ..
      dockerfile: docker/Dockerfile
    environment:
      TOPOXY_CONFIG: |
        admin:
          listen: 0.0.0.0:9190
          insecure: true          # Published on the loopback interface only.
        clusters:
          - name: example
            bootstrap.servers: kafka:9092
            listen: 0.0.0.0:19092
            advertised: topoxy:19092
            allow.hidden.addresses: true    # This broker has no ACLs that name a host.
            # Shows latency and busy threads. Off by default, because it can crash an application (KAFKA-10025).
            telemetry.accept.rocksdb.crash.risk: true
    ports:
      - 127.0.0.1:9190:9190
    volumes:
      - /opt/topoxy/data        # Topologies and timelines. Like the broker's data, they end with the container.
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    depends_on: [kafka]

  customers:
    <<: &example
      image: ${EXAMPLE_IMAGE:-localhost/topoxy-example:latest}
      pull_policy: never        # Built below, and not published.
      environment:
        BOOTSTRAP_SERVERS: topoxy:19092
      depends_on: [topoxy]
    build:                      # Only here, because parallel builds of one image fail.
      context: ../examples/shop
    command: [/app/Customers.java]

  shop:
    <<: *example
    command: [/app/Shop.java, "1"]
    restart: unless-stopped     # The topics may not exist yet.

  dashboard:
    <<: *example
    command: [/app/Dashboard.java]
    restart: unless-stopped
