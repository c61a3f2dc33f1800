<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
        </encoder>
    </appender>
    <!-- Both warn about each of the thousands of topologies that tests generate. -->
    <logger name="org.apache.kafka.streams.StreamsConfig" level="ERROR"/>
    <logger name="org.apache.kafka.streams.processor.internals" level="OFF"/>
    <root level="WARN">
        <appender-ref ref="console"/>
    </root>
</configuration>
