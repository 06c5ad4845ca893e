package io.vecraft.journal.cloud;

import io.vecraft.common.net.TrustedAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The files of credentials, as a mounted Secret has them. They may be replaced at any time. */
record CredentialDirectory(Path path) {
  /** Then the vendor's library finds the credentials. */
  boolean hasOnlyAuthority() {
    try (Stream<Path> files = Files.list(path)) {
      // The names that Kubernetes adds to a mounted Secret begin with dots.
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> !name.startsWith("."))
          .toList()
          .equals(List.of(TrustedAuthorities.FILE));
    } catch (IOException e) {
      return false;
    }
  }

  String read(String name) throws IOException {
    Path file = path.resolve(name);
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new IOException("the credentials in " + file + " cannot be read", e);
    }
  }

  /** Creates a client. */
  interface Factory<T> {
    /**
     * @param credentials the content of their file; empty if the library is to find them
     */
    T create(Optional<String> credentials) throws IOException;
  }

  /** A client that is created again when its file has changed. Safe for concurrent use. */
  static final class Client<T> {
    private final Optional<CredentialDirectory> directory;
    private final String file;
    private final Factory<T> factory;

    // Guarded by this.
    private Optional<String> credentials = Optional.empty();
    private Optional<T> client = Optional.empty();

    Client(Optional<Path> directory, String file, Factory<T> factory) {
      this.directory = directory.map(CredentialDirectory::new);
      this.file = file;
      this.factory = factory;
    }

    synchronized T get() throws IOException {
      Optional<CredentialDirectory> given = directory.filter(one -> !one.hasOnlyAuthority());
      Optional<String> now =
          given.isPresent() ? Optional.of(given.get().read(file)) : Optional.empty();
      if (client.isEmpty() || !now.equals(credentials)) {
        client = Optional.of(factory.create(now));
        credentials = now;
      }
      return client.get();
    }
  }
}
