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
    <artifactId>proxy-it</artifactId>
    <name>Topoxy :: system tests</name>
    <description>The suites of system tests, which ./test runs</description>

    <properties>
        <!-- A release has no files of this module. -->
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.install.skip>true</maven.install.skip>

        <!-- The classes that "mvn verify" runs, and how many of them at once. ./test sets both for a suite. -->
        <it.test>ConformanceIT,MainJobIT,MaxBytesIT,CrashIT</it.test>
        <it.forks>2</it.forks>
        <!-- The classes that run afterwards, one at a time. -->
        <it.alone>None</it.alone>
        <!-- For each method. -->
        <it.timeout>15m</it.timeout>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.topoxy</groupId>
            <artifactId>proxy-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams</artifactId>
            <version>${kafka.version}</version>
            <classifier>test-fixtures</classifier>
            <scope>test</scope>
        </dependency>
        <dependency>
            <!-- Contains axe.min.js, which tests the accessibility of the web page. -->
            <groupId>com.deque.html.axe-core</groupId>
            <artifactId>selenium</artifactId>
            <version>4.10.1</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.testcontainers</groupId>
            <artifactId>testcontainers</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <!-- A Kerberos KDC. Its command line and its support for tokens are not used. -->
            <groupId>org.apache.kerby</groupId>
            <artifactId>kerb-simplekdc</artifactId>
            <version>2.1.0</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>com.jcraft</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
                <exclusion>
                    <groupId>com.nimbusds</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
                <exclusion>
                    <groupId>org.jboss.xnio</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
                <exclusion>
                    <groupId>org.jline</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <skipIfEmpty>true</skipIfEmpty>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <argLine>${test.jvm.args} -XX:+UseSerialGC ${test.jit.args}</argLine>
                    <!-- The tests in one JVM share brokers. -->
                    <reuseForks>true</reuseForks>
                    <!-- The same order on every machine. -->
                    <runOrder>alphabetical</runOrder>
                    <!-- System tests have no tags, so -Dgroups must only select unit tests. -->
                    <groups>none()</groups>
                    <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
                    <forkedProcessTimeoutInSeconds>${test.fork.timeout.seconds}</forkedProcessTimeoutInSeconds>
                    <trimStackTrace>false</trimStackTrace>
                    <enableOutErrElements>false</enableOutErrElements>
                    <systemPropertyVariables>
                        <logback.configurationFile>logback-test.xml</logback.configurationFile>
                        <maven.home>${maven.home}</maven.home>
                        <junit.jupiter.execution.timeout.default>${it.timeout}</junit.jupiter.execution.timeout.default>
                        <test.integration>true</test.integration>
                        <test.log>failsafe-reports/CLASS-output.txt</test.log>
                        <!-- The timeout of a test cannot interrupt URL.openStream(). -->
                        <sun.net.client.defaultReadTimeout>120000</sun.net.client.defaultReadTimeout>
                        <test.cds.skip>${test.cds.skip}</test.cds.skip>
                        <!-- The prefixes turn the values into strings. Failsafe ignores properties of other types. -->
                        <testkit.maven.offline>offline:${settings.offline}</testkit.maven.offline>
                        <testkit.maven.settings>file:${session.request.userSettingsFile}</testkit.maven.settings>
                        <testkit.maven.repository>file:${settings.localRepository}</testkit.maven.repository>
                    </systemPropertyVariables>
                    <environmentVariables>
                        <!-- Tests run several proxies at once, so only those that configure an admin port open one. -->
                        <TOPOXY_ADMIN_LISTEN>none</TOPOXY_ADMIN_LISTEN>
                        <!-- They also share one installation, and so the directory of its default store. -->
                        <TOPOXY_TOPOLOGY_PLUGIN>memory</TOPOXY_TOPOLOGY_PLUGIN>
                        <!-- Tests quote errors of the system, such as "Connection refused", which glibc translates. -->
                        <LANGUAGE>en</LANGUAGE>
                    </environmentVariables>
                </configuration>
                <executions>
                    <execution>
                        <id>together</id>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                        <configuration>
                            <forkCount>${it.forks}</forkCount>
                            <environmentVariables>
                                <!-- Like the JVMs of the tests, their proxies end too soon for the optimizing compiler. -->
                                <TOPOXY_JVM_OPTS>${test.jit.args}</TOPOXY_JVM_OPTS>
                            </environmentVariables>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Adds its results to the summary that the goal "verify" checks. -->
                        <id>alone</id>
                        <goals>
                            <goal>integration-test</goal>
                        </goals>
                        <configuration>
                            <test>${it.alone}</test>
                            <forkCount>1</forkCount>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- This module is built last, so it sums up the tests of all. -->
            <id>summary</id>
            <activation>
                <os>
                    <family>unix</family>
                </os>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>summary</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <skip>${skipTests}</skip>
                                    <executable>${project.basedir}/../.ci/summary</executable>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
