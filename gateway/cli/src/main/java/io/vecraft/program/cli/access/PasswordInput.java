package io.vecraft.program.cli.access;

import io.vecraft.program.failure.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads passwords. None is an argument, which other users of the machine could see. */
final class PasswordInput {
  static final String FILE_HELP =
      "File whose first line is the password. Default: ask, or read a line of standard input.";

  private static final int BYTES_MAX = 8 << 10;

  private PasswordInput() {}

  /** A password that exists. */
  static String read(Optional<Path> file, String prompt) throws IOException {
    if (file.isPresent()) {
      try (InputStream in = Files.newInputStream(file.get())) {
        return line(in, file.get().toString());
      }
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return line(System.in, "standard input");
    }
    char[] typed = console.readPassword("%s: ", prompt);
    if (typed == null) {
      throw new UsageException("no password was typed");
    }
    return new String(typed);
  }

  /** A new password; one that is typed is asked for twice. */
  static String readNew(Optional<Path> file) throws IOException {
    String password = read(file, "New password");
    Console console = System.console();
    boolean typed = file.isEmpty() && console != null && console.isTerminal();
    if (typed && !read(file, "The same again").equals(password)) {
      throw new UsageException("the two passwords differ");
    }
    return password;
  }

  /** Reads no further than the line, as another password may follow it. */
  private static String line(InputStream in, String source) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (int b = in.read(); b >= 0 && b != '\n' && bytes.size() < BYTES_MAX; b = in.read()) {
      bytes.write(b);
    }
    // Editors on Windows add a byte order mark and a carriage return.
    String line = bytes.toString(StandardCharsets.UTF_8).replaceAll("^\uFEFF|\r$", "");
    if (line.isEmpty()) {
      throw new UsageException(source + " has no password");
    }
    return line;
  }
}
