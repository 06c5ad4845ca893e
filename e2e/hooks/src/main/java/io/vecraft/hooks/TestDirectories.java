package io.vecraft.hooks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Puts each {@code @TempDir} into {@code TMPDIR}, which the runner may have in memory. Tests that
 * measure the use of disk or memory have the tag {@code disk}, and keep the JVM's directory.
 */
public final class TestDirectories implements TempDirFactory {
  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
      throws IOException {
    String chosen = System.getenv().getOrDefault("TMPDIR", "");
    return chosen.isEmpty() || test.getTags().contains("disk")
        ? Files.createTempDirectory("junit-")
        : Files.createTempDirectory(Path.of(chosen), "junit-");
  }
}
