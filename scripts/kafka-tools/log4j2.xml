<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of Kafka's tools: warnings only, beside their output. -->
<Configuration status="error">
  <Appenders>
    <Console name="stderr" target="SYSTEM_ERR">
      <PatternLayout pattern="[%d] %p %m (%c)%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="${env:KAFKA_TOOLS_LOG4J_LOGLEVEL:-warn}">
      <AppenderRef ref="stderr"/>
    </Root>
  </Loggers>
</Configuration>
