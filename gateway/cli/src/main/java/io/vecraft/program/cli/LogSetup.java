package io.vecraft.program.cli;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;

/**
 * Logs to standard error, as JSON lines or as text, unless a Logback file is named. In code,
 * because reading XML delays every start. Logback finds it through {@code META-INF/services}.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
  /**
   * A system property of commands that run a server of the past for themselves. They log as text,
   * and only warnings and the progress of its replay.
   */
  static final String BRIEF = "vecraft.log.brief";

  private static final String REPLAY = "io.vecraft.program.standalone.PastJournal";
  private static final String TEXT = "%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg %kvp{NONE}%n";
  private static final List<String> QUIET =
      List.of("io.netty", "io.grpc", "com.linecorp.armeria", "io.modelcontextprotocol");

  @Override
  public ExecutionStatus configure(LoggerContext logs) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    boolean brief = Boolean.getBoolean(BRIEF);
    // The launcher chooses text for a terminal.
    String usual = brief ? "text" : System.getProperty("vecraft.log.format", "json");
    String format = setting("VECRAFT_LOG_FORMAT", usual);
    Encoder<ILoggingEvent> encoder = format.equalsIgnoreCase("text") ? text() : json();
    encoder.setContext(logs);
    encoder.start();
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setContext(logs);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.addFilter(new WithoutCleanupRaces());
    appender.start();

    Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    root.setLevel(level("VECRAFT_LOG_LEVEL", brief ? Level.WARN : Level.INFO));
    logs.getLogger(REPLAY).setLevel(level("VECRAFT_LOG_LEVEL", Level.INFO));
    QUIET.forEach(library -> logs.getLogger(library).setLevel(Level.WARN));
    // It warns of each attempt that fails; the caller reports a call that has failed.
    logs.getLogger("io.etcd.jetcd.impl").setLevel(Level.ERROR);
    // Its errors are events of the protocol; one that matters ends the process with our message.
    logs.getLogger("org.apache.ratis").setLevel(level("VECRAFT_RATIS_LOG_LEVEL", Level.OFF));
    // They log each exception that they throw, also for an object that may well be missing.
    List.of("com.azure", "com.microsoft.aad")
        .forEach(name -> logs.getLogger(name).setLevel(Level.OFF));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * SQLite's driver deletes the native libraries that killed processes have left. Of two servers
   * that start together one may find such a file gone, which the driver logs as an error.
   */
  static final class WithoutCleanupRaces extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      IThrowableProxy cause = event.getThrowableProxy();
      boolean isRace =
          cause != null
              && event.getLoggerName().equals("org.sqlite.SQLiteJDBCLoader")
              && event.getMessage().startsWith("Failed to delete")
              && cause.getClassName().equals(NoSuchFileException.class.getName());
      return isRace ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
  }

  private static Encoder<ILoggingEvent> text() {
    var encoder = new PatternLayoutEncoder();
    encoder.setPattern(TEXT);
    return encoder;
  }

  private static Encoder<ILoggingEvent> json() {
    var encoder = new JsonEncoder();
    encoder.setWithFormattedMessage(true);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    return encoder;
  }

  private static Level level(String name, Level otherwise) {
    return Level.toLevel(setting(name, ""), otherwise);
  }

  private static String setting(String name, String otherwise) {
    return System.getProperty(name, Objects.requireNonNullElse(System.getenv(name), otherwise));
  }
}
