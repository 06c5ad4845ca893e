package io.vecraft.inference.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.common.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The file in a data directory that allows models in addition to {@code --model}, one a line. A
 * later line replaces an earlier one with the same name. The Python package reads it too.
 */
public record AllowedModels(Path dataDirectory) {
  private Path file() {
    return dataDirectory.resolve("models.txt");
  }

  /** The model of that name. The file is read each time, so a running server sees additions. */
  Optional<ModelSource> find(String name) {
    return all().stream().filter(source -> source.name().equals(name)).findFirst();
  }

  /** One for each name, in the order in which the names first appear. */
  List<ModelSource> all() {
    var latest = new LinkedHashMap<String, ModelSource>();
    try {
      read()
          .lines()
          .map(String::strip)
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          // Zeros are the unwritten blocks of a line that a loss of power has torn.
          .filter(line -> line.indexOf(0) < 0)
          .map(ModelSource::parse)
          .forEach(source -> latest.put(source.name(), source));
      return List.copyOf(latest.values());
    } catch (IOException | ModelException e) {
      throw new ModelException(file() + " cannot be read: " + e.getMessage());
    }
  }

  /** Allows a model. Appending needs no lock against other processes that do the same. */
  public void add(ModelSource source) throws IOException {
    if (find(source.name()).equals(Optional.of(source))) {
      return;
    }
    DurableFiles.createDirectories(dataDirectory);
    String before = read();
    String line = (before.isEmpty() || before.endsWith("\n") ? "" : "\n") + source.text() + "\n";
    Files.writeString(
        file(),
        line,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        StandardOpenOption.SYNC);
    DurableFiles.syncName(file());
  }

  private String read() throws IOException {
    try {
      return Files.readString(file(), UTF_8);
    } catch (NoSuchFileException e) {
      return "";
    }
  }
}
