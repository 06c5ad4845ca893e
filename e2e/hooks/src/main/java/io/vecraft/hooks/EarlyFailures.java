package io.vecraft.hooks;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints a failure when it happens, because the summary of a long suite may come an hour later. */
public final class EarlyFailures implements TestExecutionListener {
  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      System.out.println("Failed: " + test.getLegacyReportingName());
      result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
    }
  }
}
