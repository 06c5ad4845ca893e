import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints how long each slow test class took, which shows what belongs in the last tier. */
public final class SlowClasses implements TestExecutionListener {
  private static final long SLOW_S = 5;

  private final Map<TestIdentifier, Long> began = new ConcurrentHashMap<>();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource) {
      began.put(test, System.nanoTime());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Long start = began.remove(test);
    long seconds = start == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
    if (seconds >= SLOW_S) {
      System.out.printf("%d s in %s%n", seconds, test.getLegacyReportingName());
    }
  }
}
