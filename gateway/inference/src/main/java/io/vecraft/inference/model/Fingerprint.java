package io.vecraft.inference.model;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Identifies what the options of a definition do not: the weights and the tokenizer. It also knows
 * how those files stood on the disk when they were read.
 *
 * @param partialDigest as definitions of earlier releases have it, without {@link
 *     ModelFiles#furtherWeights}; for a model that has none, it equals the digest
 * @param stamps of {@link ModelFiles#digested}, in that order
 */
record Fingerprint(String digest, String partialDigest, boolean lowerCase, List<Stamp> stamps) {
  private static final int BUFFER_BYTES = 1 << 16;

  /** The stamps before these are those of the tokenizer and the graph, which are read once. */
  private static final int FIRST_MAPPED = 2;

  /** The attributes of a file that a write changes; none if it is missing. */
  record Stamp(Path file, Map<String, Object> attributes) {
    static Stamp of(Path file) {
      try {
        return new Stamp(
            file, Files.readAttributes(file, "unix:fileKey,size,lastModifiedTime,ctime"));
      } catch (IOException e) {
        return new Stamp(file, Map.of());
      }
    }

    /** A file that was deleted, or replaced by another one, keeps its content for its readers. */
    boolean isOverwritten() {
      Stamp now = of(file);
      return !equals(now)
          && Objects.equals(attributes.get("fileKey"), now.attributes.get("fileKey"));
    }
  }

  static Fingerprint of(ModelFiles files) {
    List<Path> all = files.digested();
    List<Stamp> stamps = all.stream().map(Stamp::of).toList();
    Hasher whole = Hashing.sha256().newHasher().putBoolean(files.lowerCase());
    Hasher partial = Hashing.sha256().newHasher().putBoolean(files.lowerCase());
    if (files.isBuilt()) {
      String recipe = BertGraph.RECIPE + " " + files.precision().text();
      whole.putUnencodedChars(recipe);
      partial.putUnencodedChars(recipe);
    }
    boolean twoDigests = !files.furtherWeights().isEmpty();
    for (Path file : all) {
      boolean inBoth = twoDigests && !files.furtherWeights().contains(file);
      read(file, inBoth ? List.of(whole, partial) : List.of(whole));
    }
    String digest = "sha256:" + whole.hash();
    return new Fingerprint(
        digest, twoDigests ? "sha256:" + partial.hash() : digest, files.lowerCase(), stamps);
  }

  private static void read(Path file, List<Hasher> hashers) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (Hasher hasher : hashers) {
        hasher.putLong(Files.size(file));
      }
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        for (Hasher hasher : hashers) {
          hasher.putBytes(buffer, 0, length);
        }
      }
    } catch (IOException e) {
      throw new ModelException(file + " cannot be read: " + e);
    }
  }

  boolean matches(String stored) {
    return stored.equals(digest) || stored.equals(partialDigest);
  }

  /** Whether reading the files would give this again. */
  boolean describes(ModelFiles files) {
    return lowerCase == files.lowerCase()
        && stamps.equals(files.digested().stream().map(Stamp::of).toList());
  }

  /** The runtime maps external weights into memory, so a write to them changes a loaded model. */
  boolean isOverwritten() {
    return stamps.stream().skip(FIRST_MAPPED).anyMatch(Stamp::isOverwritten);
  }
}
