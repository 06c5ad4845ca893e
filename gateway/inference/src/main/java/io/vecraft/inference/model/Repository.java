package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The files of one model, by their paths in it. */
interface Repository {
  JsonMapper JSON = JsonMapper.builder().build();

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

  /** Why an optional file was not found, if the model may well have it. */
  default Optional<ModelException> failure() {
    return Optional.empty();
  }

  /** Whether an optional file was not found, and the hub itself has not said that it is missing. */
  default boolean isUnconfirmed(String path) {
    return false;
  }

  /** The content of an optional file; a missing node without it. */
  default JsonNode json(String path) {
    return optional(path).map(Repository::read).orElse(MissingNode.getInstance());
  }

  static JsonNode read(Path file) {
    try {
      return JSON.readTree(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new ModelException(file + " cannot be read as JSON");
    }
  }

  /** A model in a folder. */
  record Folder(Path root) implements Repository {
    @Override
    public Path required(List<String> paths) {
      return paths.stream()
          .flatMap(path -> optional(path).stream())
          .findFirst()
          .orElseThrow(() ->
              new ModelException(
                  Files.isDirectory(root.resolve("snapshots"))
                      ? "the folder "
                          + root
                          + " is a part of Hugging Face's cache: name a folder within its folder snapshots"
                      : Files.isDirectory(root)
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
