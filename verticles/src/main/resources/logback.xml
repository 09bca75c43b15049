<?xml version="1.0" encoding="UTF-8"?>
<!-- The level and the form are torc.log.level and torc.log.format, which the server command sets before the first line. -->
<configuration>
  <include resource="logback-${torc.log.format:-text}.xml"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Vert.x closes a connection that arrives while a port has no event loop, as it opens or closes. That is no fault. -->
  <logger name="io.netty.bootstrap.ServerBootstrap" level="ERROR"/>
  <!-- It warns on a machine without a hardware address, in the output of commands such as torc status. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- Vert.x registers a gauge again each time that it needs it. Micrometer warns of that, but the value is right. -->
  <logger name="io.micrometer.core.instrument.MeterRegistry" level="ERROR"/>
  <!-- Its debug lines have the signatures of requests. -->
  <logger name="software.amazon.awssdk" level="WARN"/>
  <!-- No level hides a flush, or a change of users, policies or members. -->
  <logger name="dev.torc.verticles.client.connection.AuditLog" level="INFO"/>
  <root level="${torc.log.level:-info}">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
