<?xml version="1.0" encoding="UTF-8"?>
<included>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <!-- Messages and exceptions may contain the text of users. Only an event begins a line without an indent. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %replace(%msg){'[\p{Cc}\p{Zl}\p{Zp}]', '?'}%n%replace(%replace(%ex){'[\p{Cc}\p{Zl}\p{Zp}&amp;&amp;[^\t\n]]', '?'}){'(?m)^(?=.)', '&#9;'}%nopex</pattern>
    </encoder>
  </appender>
</included>
