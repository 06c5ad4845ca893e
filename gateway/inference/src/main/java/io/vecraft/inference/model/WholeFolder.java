package io.vecraft.inference.model;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** A folder with all that a server reads of a model, so that a copy gives the same vectors. */
final class WholeFolder {
  private WholeFolder() {}

  /**
   * The model's own folder, unless its settings are those of another repository. Other programs
   * share the snapshots of the cache, so links to the files of both then go into a separate folder.
   */
  static Path of(ModelFiles files) {
    Path own = files.root();
    if (files.settings().original().isEmpty()) {
      return own;
    }
    Path original = files.settings().original().get();
    Path whole =
        own.resolve(
                "../..", HubRepository.PRIVATE, own.getFileName() + "-" + original.getFileName())
            .normalize();
    try {
      link(own, "", whole);
      link(original, ".json", whole.resolve(ModelFiles.OF_ORIGINAL));
      return whole;
    } catch (IOException e) {
      throw new ModelException(
          "the folder %s cannot be written (%s): HF_HOME names another place".formatted(whole, e));
    }
  }

  private static void link(Path from, String ending, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        Path link = to.resolve(from.relativize(file));
        if (file.toString().endsWith(ending) && !Files.isSymbolicLink(link)) {
          link(file, link);
        }
      }
    }
  }

  private static void link(Path file, Path link) throws IOException {
    Path folder = Files.createDirectories(link.resolveSibling(""));
    try {
      Files.createSymbolicLink(link, folder.relativize(file));
    } catch (FileSystemException | UnsupportedOperationException e) {
      // Some mounted file systems have no links. Another process may also have been faster.
      if (!(e instanceof FileAlreadyExistsException && Files.isSymbolicLink(link))) {
        Files.copy(file, link, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
