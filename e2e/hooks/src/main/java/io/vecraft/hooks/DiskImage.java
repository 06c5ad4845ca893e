package io.vecraft.hooks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/** What a directory has after a loss of power, by relative path. Equal contents are equal. */
public record DiskImage(SortedSet<String> folders, SortedMap<String, ByteBuffer> files) {

  /** Writes it into a directory, which is created, and returns that. */
  public Path writeTo(Path directory) throws IOException {
    Files.createDirectories(directory);
    for (String folder : folders) {
      Files.createDirectory(directory.resolve(folder));
    }
    for (Map.Entry<String, ByteBuffer> file : files.entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue().array());
    }
    return directory;
  }

  @Override
  public String toString() {
    return folders + " " + files.keySet();
  }
}
