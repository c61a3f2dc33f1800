<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>com.example</groupId>
    <artifactId>postgres-plugin</artifactId>
    <version>1.0-SNAPSHOT</version>

    <properties>
        <topoxy.version>0.10.0</topoxy.version>
        <!-- The unpacked archive of Topoxy. Change it if you move this project. -->
        <topoxy.home>${project.basedir}/../..</topoxy.home>

        <maven.compiler.release>17</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    </properties>

    <repositories>
        <!--
            The plugin API in the archive. A mirror of "*" in your settings.xml hides this repository: change the mirror
            to "external:*", or copy the contents of the directory to ~/.m2/repository or to your repository manager.
        -->
        <repository>
            <id>topoxy</id>
            <url>file://${topoxy.home}/maven</url>
            <releases>
                <checksumPolicy>ignore</checksumPolicy>
            </releases>
        </repository>
    </repositories>

    <dependencies>
        <!-- Topoxy provides the API and its dependencies at run time. -->
        <dependency>
            <groupId>dev.topoxy</groupId>
            <artifactId>proxy-plugin-api</artifactId>
            <version>${topoxy.version}</version>
            <scope>provided</scope>
        </dependency>

        <!-- The libraries of the plugin. -->
        <dependency>
            <groupId>org.postgresql</groupId>
            <artifactId>postgresql</artifactId>
            <version>42.7.15</version>
            <scope>runtime</scope>
        </dependency>

        <!-- The contract test. -->
        <dependency>
            <groupId>dev.topoxy</groupId>
            <artifactId>proxy-plugin-api</artifactId>
            <version>${topoxy.version}</version>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <version>5.13.4</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <finalName>${project.artifactId}</finalName>
        <!-- The defaults of Maven 3.8 are too old for Java 17 and JUnit 5. -->
        <plugins>
            <plugin>
                <artifactId>maven-resources-plugin</artifactId>
                <version>3.3.1</version>
            </plugin>
            <plugin>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.16.0</version>
            </plugin>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <version>3.5.4</version>
            </plugin>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <version>3.4.2</version>
                <configuration>
                    <outputDirectory>${project.build.directory}/postgres</outputDirectory>
                </configuration>
            </plugin>
            <plugin>
                <!-- Puts the libraries beside the plugin's jar. Topoxy loads that directory as one plugin. -->
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.8.1</version>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/postgres</outputDirectory>
                            <includeScope>runtime</includeScope>
                            <excludeGroupIds>org.slf4j</excludeGroupIds>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
