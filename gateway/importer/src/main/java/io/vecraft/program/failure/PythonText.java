package io.vecraft.program.failure;

/** Names in the lines of Python that messages suggest. */
public final class PythonText {
  private PythonText() {}

  /** The text as a string literal. */
  public static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'").replace("\n", "\\n") + "'";
  }
}
