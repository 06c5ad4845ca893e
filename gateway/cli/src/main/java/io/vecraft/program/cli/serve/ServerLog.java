package io.vecraft.program.cli.serve;

import ch.qos.logback.classic.Level;
import io.vecraft.common.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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

  /** Logs only warnings and errors, until the result is run. */
  static Runnable quieten() {
    var root = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level before = root.getLevel();
    root.setLevel(before.isGreaterOrEqual(Level.WARN) ? before : Level.WARN);
    return () -> root.setLevel(before);
  }
}
