package io.vecraft.program.cli.connection;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The session of {@code vecraft login}, in a file for each server that only its user can read. So a
 * token is sent to no other server than the one that made it.
 *
 * @param id of the session
 */
public record SavedLogin(String id, String token, Instant expires) {
  /** The login at a server; empty if there is none, or if it has expired or cannot be read. */
  public static Optional<SavedLogin> of(URI endpoint) {
    try {
      List<String> lines = Files.readAllLines(file(endpoint));
      return lines.size() < 3
          ? Optional.empty()
          : Optional.of(new SavedLogin(lines.get(0), lines.get(1), Instant.parse(lines.get(2))))
              .filter(login -> login.expires.isAfter(Instant.now()));
    } catch (IOException | DateTimeException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  public void save(URI endpoint) throws IOException {
    Path file = file(endpoint);
    // A temporary file is readable by its owner alone from its beginning.
    Path whole = Files.createTempFile(Files.createDirectories(file.getParent()), "login", ".tmp");
    Files.write(whole, List.of(id, token, expires.toString()));
    Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
  }

  public static void forget(URI endpoint) throws IOException {
    Files.deleteIfExists(file(endpoint));
  }

  private static Path file(URI endpoint) {
    String state =
        Optional.ofNullable(System.getenv("XDG_STATE_HOME"))
            .filter(folder -> !folder.isBlank())
            .orElseGet(() -> System.getProperty("user.home") + "/.local/state");
    String name = URLEncoder.encode(endpoint.toString(), StandardCharsets.UTF_8);
    return Path.of(state, "vecraft", "logins", name);
  }

  @Override
  public String toString() {
    return "SavedLogin[" + id + "]";
  }
}
