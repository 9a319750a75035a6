<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of a node in a container: the lines of log4j2.xml, which explains the loggers, on the standard output. -->
<Configuration status="warn" shutdownHook="disable">
  <Appenders>
    <Console name="out">
      <PatternLayout pattern="[%d] %p %m (%c)%n"/>
    </Console>
    <Console name="authorizer">
      <PatternLayout pattern="[%d] %p %enc{%.-2000m}{CRLF} (%c)%n"/>
    </Console>
    <Console name="audit">
      <PatternLayout pattern="%m%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="org.apache.ratis" level="warn">
      <Filters>
        <ThresholdFilter level="warn" onMatch="NEUTRAL" onMismatch="ACCEPT"/>
        <BurstFilter level="warn" maxBurst="10" rate="0.166"/>
      </Filters>
    </Logger>
    <Logger name="org.apache.ratis.grpc" additivity="false">
      <AppenderRef ref="out"/>
      <Filters>
        <ThresholdFilter level="warn" onMatch="NEUTRAL" onMismatch="ACCEPT"/>
        <BurstFilter level="warn" maxBurst="10" rate="0.166"/>
      </Filters>
    </Logger>
    <Logger name="org.apache.kafka" level="warn"/>
    <Logger name="org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler" level="error"/>
    <Logger name="org.rocksdb" level="warn"/>
    <Logger name="io.netty" level="warn"/>
    <Logger name="kafka.authorizer.logger" level="info" additivity="false">
      <AppenderRef ref="authorizer"/>
    </Logger>
    <Logger name="tidemark.audit" level="info" additivity="false">
      <AppenderRef ref="audit"/>
    </Logger>
    <Root level="info">
      <AppenderRef ref="out"/>
    </Root>
  </Loggers>
</Configuration>
