package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class LogSetupTest {
  private static final String LOADER = "org.sqlite.SQLiteJDBCLoader";
  private static final String CLEANUP = "Failed to delete old native lib";

  @Test
  void onlyALibraryThatAnotherProcessHasDeletedIsNoError() {
    var gone = new NoSuchFileException("sqlite.so");
    assertThat(decide(LOADER, CLEANUP, gone)).isEqualTo(FilterReply.DENY);
    assertThat(decide(LOADER, CLEANUP, new AccessDeniedException("sqlite.so")))
        .isEqualTo(FilterReply.NEUTRAL);
    assertThat(decide(LOADER, "Unexpected IOException", gone)).isEqualTo(FilterReply.NEUTRAL);
    assertThat(decide("io.vecraft", CLEANUP, gone)).isEqualTo(FilterReply.NEUTRAL);
  }

  private static FilterReply decide(String logger, String message, Exception cause) {
    var event =
        new LoggingEvent(
            "", new LoggerContext().getLogger(logger), Level.ERROR, message, cause, null);
    return new LogSetup.WithoutCleanupRaces().decide(event);
  }
}
