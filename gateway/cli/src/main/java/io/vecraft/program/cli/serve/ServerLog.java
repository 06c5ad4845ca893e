package io.vecraft.program.cli.serve;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.vecraft.common.Threads;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Keeps plain text out of a server's log. */
final class ServerLog {
  private ServerLog() {}

  /** Sends uncaught exceptions and {@code java.util.logging}, which gRPC uses, to the log. */
  static void install() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Thread.setDefaultUncaughtExceptionHandler(Threads::uncaught);
  }

  /** Does the work, and returns whether any thread reported a warning or an error meanwhile. */
  static boolean warnsDuring(Runnable work) {
    var warned = new AtomicBoolean();
    var listener =
        new TurboFilter() {
          @Override
          public FilterReply decide(
              Marker marker,
              ch.qos.logback.classic.Logger logger,
              Level level,
              @Nullable String format,
              Object[] values,
              Throwable cause) {
            // Without a format, the caller only asks whether the level is enabled.
            if (format != null && level.isGreaterOrEqual(Level.WARN)) {
              warned.set(true);
            }
            return FilterReply.NEUTRAL;
          }
        };
    var filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
    filters.add(listener);
    work.run();
    filters.remove(listener);
    return warned.get();
  }

  /** Logs only warnings and errors, until the result is run. */
  static Runnable quieten() {
    var root = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level before = root.getLevel();
    root.setLevel(before.isGreaterOrEqual(Level.WARN) ? before : Level.WARN);
    return () -> root.setLevel(before);
  }
}
