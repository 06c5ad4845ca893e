package io.vecraft.program.failure;

/** Names and ids in the commands that messages suggest. */
public final class ShellWords {
  private ShellWords() {}

  /** The text as one word of a POSIX shell. */
  public static String quoted(String text) {
    return text.matches("[A-Za-z0-9._:/][A-Za-z0-9._:/-]*")
        ? text
        : "'" + text.replace("'", "'\\''") + "'";
  }
}
