<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logging of a node. The start scripts set tidemark.log.dir to the node's own directory; without it, files are written
  to logs/ under the working directory. A node's log rotates: ten files of 10 MB.
-->
<!-- What happens while a node stops is logged too, so the logging does not stop by itself before the node does. -->
<Configuration status="warn" shutdownHook="disable">
  <Properties>
    <Property name="directory">${sys:tidemark.log.dir:-logs}</Property>
  </Properties>
  <Appenders>
    <RollingFile name="file" fileName="${directory}/node.log" filePattern="${directory}/node-%i.log">
      <PatternLayout pattern="[%d] %p %m (%c)%n"/>
      <Policies>
        <SizeBasedTriggeringPolicy size="10 MB"/>
      </Policies>
      <DefaultRolloverStrategy max="9"/>
    </RollingFile>
    <!-- The authorizer has files of its own, so that a refused client cannot push other lines out of node.log. Clients
         choose the names in it, so its lines are shortened and their line breaks are escaped. -->
    <RollingFile name="authorizer" fileName="${directory}/authorizer.log" filePattern="${directory}/authorizer-%i.log"
                 createOnDemand="true">
      <PatternLayout pattern="[%d] %p %enc{%.-2000m}{CRLF}%n"/>
      <Policies>
        <SizeBasedTriggeringPolicy size="10 MB"/>
      </Policies>
      <DefaultRolloverStrategy max="9"/>
    </RollingFile>
    <!-- Each line of the audit log is JSON (docs/operating/audit.md). -->
    <RollingFile name="audit" fileName="${directory}/audit.log" filePattern="${directory}/audit-%i.log.gz"
                 createOnDemand="true">
      <PatternLayout pattern="%m%n"/>
      <Policies>
        <SizeBasedTriggeringPolicy size="10 MB"/>
      </Policies>
      <DefaultRolloverStrategy max="30"/>
    </RollingFile>
  </Appenders>
  <Loggers>
    <!-- Ratis tells every detail of its life; who leads is what one wants to know. On a busy machine it warns of
         every late message, so only ten warnings a minute pass from its transport, and ten from its other parts. -->
    <Logger name="org.apache.ratis" level="warn">
      <Filters>
        <ThresholdFilter level="warn" onMatch="NEUTRAL" onMismatch="ACCEPT"/>
        <BurstFilter level="warn" maxBurst="10" rate="0.166"/>
      </Filters>
    </Logger>
    <Logger name="org.apache.ratis.grpc" additivity="false">
      <AppenderRef ref="file"/>
      <Filters>
        <ThresholdFilter level="warn" onMatch="NEUTRAL" onMismatch="ACCEPT"/>
        <BurstFilter level="warn" maxBurst="10" rate="0.166"/>
      </Filters>
    </Logger>
    <Logger name="org.apache.ratis.server.RaftServer$Division" level="info"/>
    <Logger name="org.apache.kafka" level="warn"/>
    <!-- At warn this class explains why it has refused a token, but quotes that token, and at any rate. -->
    <Logger name="org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler" level="error"/>
    <Logger name="org.rocksdb" level="warn"/>
    <Logger name="io.netty" level="warn"/>
    <!-- At info the authorizer logs refusals; at debug also the access that it allows. -->
    <Logger name="kafka.authorizer.logger" level="info" additivity="false">
      <AppenderRef ref="authorizer"/>
    </Logger>
    <Logger name="tidemark.audit" level="info" additivity="false">
      <AppenderRef ref="audit"/>
    </Logger>
    <Root level="info">
      <AppenderRef ref="file"/>
    </Root>
  </Loggers>
</Configuration>
