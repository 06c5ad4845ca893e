package io.vecraft.edge.model;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The files of one model, by their paths in it. */
interface Repository {
  /**
   * The first of some files that exists.
   *
   * @throws ModelException if none does
   */
  Path required(List<String> paths);

  /** A file that a model need not have. */
  Optional<Path> optional(String path);

  /** The commit of Hugging Face that the files are of, once one of them was found. */
  Optional<String> commit();

  /** A model in a folder. */
  record Folder(Path root) implements Repository {
    @Override
    public Path required(List<String> paths) {
      return paths.stream()
          .flatMap(path -> optional(path).stream())
          .findFirst()
          .orElseThrow(() ->
              new ModelException(
                  Files.isDirectory(root)
                      ? "the folder " + root + " has no " + String.join(" or ", paths)
                      : "the folder " + root + " does not exist"));
    }

    @Override
    public Optional<Path> optional(String path) {
      return Optional.of(root.resolve(path)).filter(Files::isRegularFile);
    }

    @Override
    public Optional<String> commit() {
      return Optional.empty();
    }
  }
}
