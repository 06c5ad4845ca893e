package io.vecraft.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** Which build of Vecraft this process runs. */
public final class Release {
  public static final String VERSION =
      Objects.requireNonNullElse(
          Release.class.getPackage().getImplementationVersion(), "development");

  /**
   * It ends in {@code -dirty} if files were changed, and is {@code unknown} for a build outside
   * git.
   */
  public static final String COMMIT = commit();

  private Release() {}

  /** The file is in the jar of the program, so that a new commit rebuilds no other module. */
  private static String commit() {
    var git = new Properties();
    try (InputStream file = Release.class.getResourceAsStream("/vecraft-commit.properties")) {
      if (file != null) {
        git.load(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return git.getProperty("git.commit.id.abbrev", "unknown")
        + (Boolean.parseBoolean(git.getProperty("git.dirty")) ? "-dirty" : "");
  }
}
