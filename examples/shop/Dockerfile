# Kafka Streams applications and their customers. Run one of Customers, Shop, Dashboard and Invoices.
ARG KAFKA_BASE=apache/kafka:4.4.0
ARG JAVA_BASE=eclipse-temurin:25-jdk-noble

FROM ${KAFKA_BASE} AS kafka

FROM ${JAVA_BASE}
COPY --from=kafka /opt/kafka/libs /app/lib
COPY *.java /app/
WORKDIR /tmp
USER 65532:65532
ENTRYPOINT ["java", "-Xmx256m", "--enable-native-access=ALL-UNNAMED", "-cp", "/app/lib/*"]
CMD ["/app/Shop.java"]
