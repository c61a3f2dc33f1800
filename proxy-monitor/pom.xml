<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.topoxy</groupId>
        <artifactId>topoxy</artifactId>
        <version>${revision}</version>
    </parent>
    <artifactId>proxy-monitor</artifactId>
    <name>Topoxy :: monitor</name>

    <properties>
        <!-- The replays and simulations compute for minutes, so the optimizing compiler pays off, and more JVMs do not. -->
        <test.long.forks>2</test.long.forks>
        <test.long.jit.args>-XX:FreqInlineSize=50 -XX:InlineSmallCode=500</test.long.jit.args>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.topoxy</groupId>
            <artifactId>proxy-filters</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.topoxy</groupId>
            <artifactId>proxy-filters</artifactId>
            <version>${project.version}</version>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The tests of other modules use these fixtures too. -->
                        <id>testkit</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>dev/topoxy/monitor/StubbedModel*</include>
                                <include>dev/topoxy/monitor/recording/**</include>
                                <include>dev/topoxy/monitor/testkit/**</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
