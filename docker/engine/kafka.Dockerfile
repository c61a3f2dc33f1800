# Replaces apache/kafka in tests without a registry.
FROM eclipse-temurin:25-jdk-noble
COPY libs /opt/kafka/libs
COPY log4j2.properties kafka-run /opt/kafka/
CMD ["/opt/kafka/kafka-run"]
