<?xml version="1.0" encoding="UTF-8"?>
<!-- Dependencies of a Kafka Streams application. The tests resolve this file for each version. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <groupId>dev.topoxy.test</groupId>
    <artifactId>kafka-streams-client</artifactId>
    <version>0</version>
    <packaging>pom</packaging>

    <properties>
        <kafka.version>4.4.0</kafka.version>
        <log4j.version>2.25.4</log4j.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams</artifactId>
            <version>${kafka.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.logging.log4j</groupId>
            <artifactId>log4j-slf4j-impl</artifactId>
            <version>${log4j.version}</version>
        </dependency>
    </dependencies>
</project>
