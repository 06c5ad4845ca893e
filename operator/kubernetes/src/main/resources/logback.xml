<configuration>
  <!-- One JSON object a line on standard error. -->
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
    </encoder>
  </appender>
  <!-- It warns of each attempt that fails; the caller reports a call that has failed. -->
  <logger name="io.etcd.jetcd.impl" level="ERROR"/>
  <root level="${VECRAFT_LOG_LEVEL:-INFO}"><appender-ref ref="err"/></root>
</configuration>
