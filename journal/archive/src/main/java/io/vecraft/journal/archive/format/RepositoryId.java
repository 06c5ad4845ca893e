package io.vecraft.journal.archive.format;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Identity of an archive, in the object {@value #NAME}. It is created by the first process that
 * uses the place.
 *
 * @param key id of the key that new objects are encrypted with; empty: they are plain
 */
public record RepositoryId(UUID id, Optional<String> key) {
  public static final String NAME = "vecraft-archive";

  public static RepositoryId create() {
    return new RepositoryId(UUID.randomUUID(), Optional.empty());
  }

  /** Its object. */
  public byte[] write(String program) {
    var values = new LinkedHashMap<String, String>();
    values.put("format", Integer.toString(key.isEmpty() ? Formats.CURRENT : Formats.ENCRYPTED));
    values.put("program", program);
    values.put("id", id.toString());
    key.ifPresent(named -> values.put("key", named));
    return TextObject.write(values);
  }

  /**
   * The identity in the object.
   *
   * @throws io.vecraft.common.error.VecraftException {@code data_damaged}
   */
  public static RepositoryId read(byte[] content) {
    Map<String, String> values = TextObject.read(NAME, content);
    Formats.require(
        NAME,
        TextObject.number(NAME, values, "format"),
        Formats.ENCRYPTED,
        values.getOrDefault("program", ""));
    try {
      return new RepositoryId(
          UUID.fromString(values.getOrDefault("id", "")), Optional.ofNullable(values.get("key")));
    } catch (IllegalArgumentException e) {
      throw TextObject.damaged(NAME, "\"id\" is not a UUID");
    }
  }
}
