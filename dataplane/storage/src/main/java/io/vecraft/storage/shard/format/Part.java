package io.vecraft.storage.shard.format;

import io.vecraft.index.memory.StoredFile;
import java.util.List;
import java.util.Map;

/**
 * A part of a stored shard: files that are opened together.
 *
 * @param kind what it is, such as {@code rows} or {@code vectors}
 * @param vector name of the vector that it belongs to; empty for the default vector and for parts
 *     of the shard as a whole
 * @param version version of the part's own format, from 1
 * @param optional it can be rebuilt from the other parts: a program that does not know it ignores
 *     it
 * @param numbers sizes that opening it needs, by name
 * @param files in the order that opening it needs
 */
public record Part(
    String kind,
    String vector,
    int version,
    boolean optional,
    Map<String, Long> numbers,
    List<StoredFile> files) {

  public Part {
    if (!kind.matches("[a-z][a-z0-9-]*")) {
      throw new IllegalArgumentException("kind: '%s' is not a kind of part".formatted(kind));
    }
    if (version < 1) {
      throw new IllegalArgumentException("version: %d is below 1".formatted(version));
    }
    numbers = Map.copyOf(numbers);
    files = List.copyOf(files);
  }

  /** The first version of a part that cannot be rebuilt. */
  public static Part required(
      String kind, String vector, Map<String, Long> numbers, List<StoredFile> files) {
    return new Part(kind, vector, ShardContents.versionOf(kind, files), false, numbers, files);
  }

  /** A size that was stored with the part. */
  public long number(String name) {
    Long value = numbers.get(name);
    if (value == null) {
      throw new IllegalArgumentException("part %s has no number %s".formatted(kind, name));
    }
    return value;
  }

  @Override
  public String toString() {
    return kind + (vector.isEmpty() ? "" : " of vector " + vector) + ", version " + version;
  }
}
