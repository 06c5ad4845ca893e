package io.vecraft.program.cli.serve;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Keeps plain text out of a server's log. */
final class ServerLog {
  private static final Logger LOG = LoggerFactory.getLogger(ServerLog.class);

  private ServerLog() {}

  /** Sends uncaught exceptions and {@code java.util.logging}, which gRPC uses, to the log. */
  static void install() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> LOG.error("uncaught exception in thread {}", thread, failure));
  }
}
