package io.vecraft.storage.shard.format;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.vector.VectorIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What is in the files of a shard. Parts that this program does not know are kept in the list, so
 * that their files stay, and otherwise ignored.
 *
 * <p>Invariant: no two parts have the same kind and vector.
 *
 * @param compacted what had been removed
 * @param parts all parts of the shard
 */
public record ShardContents(Compacted compacted, List<Part> parts) {
  public static final String ROWS = "rows";
  public static final String ENDS = "ends";
  public static final String PAYLOAD = "payload";
  public static final String IDS = "ids";
  public static final String NEWEST = "newest";
  public static final String VECTORS = "vectors";
  public static final String METADATA = "metadata";
  public static final String SLOTS = "slots";
  public static final String VALUES = "values";
  public static final String SPANS = "spans";
  public static final String POSTINGS = "postings";
  public static final String ENDED = "ended";
  public static final String TEXT = "text";

  /** A new format of Lucene that an earlier release cannot read needs a new version. */
  public static final int TEXT_VERSION = 1;

  /** From this version on, passages of several versions of a record may have one vector. */
  public static final int SPANS_THAT_SHARE = 2;

  /** From this version on, versions of a record may share parts of their metadata. */
  public static final int PAYLOADS_THAT_SHARE = 2;

  public static final String COUNT = "count";
  public static final String BYTES = "bytes";
  private static final String USED = "used";

  private static final int VECTORS_WITH_RQ4 = 2;

  /** The newest version of each kind that this program reads. */
  private static final Map<String, Integer> VERSIONS =
      Map.of(
          ROWS,
          1,
          ENDS,
          1,
          PAYLOAD,
          PAYLOADS_THAT_SHARE,
          IDS,
          1,
          NEWEST,
          1,
          VECTORS,
          VECTORS_WITH_RQ4,
          METADATA,
          1,
          TEXT,
          TEXT_VERSION);

  /** The same for the parts of a named vector. */
  private static final Map<String, Integer> NAMED_VERSIONS =
      Map.of(
          SLOTS,
          1,
          NEWEST,
          1,
          VECTORS,
          VECTORS_WITH_RQ4,
          VALUES,
          1,
          POSTINGS,
          1,
          ENDED,
          1,
          SPANS,
          SPANS_THAT_SHARE);

  public ShardContents {
    parts = List.copyOf(parts);
    Set<List<String>> seen = new HashSet<>();
    for (Part part : parts) {
      if (!seen.add(List.of(part.kind(), part.vector()))) {
        throw new IllegalArgumentException("part %s appears twice".formatted(part));
      }
    }
  }

  /**
   * The parts of a shard as this program writes them.
   *
   * @param rows operations that have not been removed
   * @param payloadBytes length of the payload log
   * @param idSlots slots of the table of ids
   * @param idsUsed at most so many of them are not empty
   * @param vectors ordinals given out
   * @param files by kind; those of the metadata index only if there is one
   */
  public static ShardContents of(
      Compacted compacted,
      int rows,
      long payloadBytes,
      int idSlots,
      int idsUsed,
      int vectors,
      Map<String, List<StoredFile>> files) {
    List<Part> parts = new ArrayList<>();
    parts.add(part(ROWS, Map.of(COUNT, (long) rows), files));
    parts.add(part(ENDS, Map.of(), files));
    parts.add(part(PAYLOAD, Map.of(BYTES, payloadBytes), files));
    parts.add(part(IDS, Map.of(SLOTS, (long) idSlots, USED, (long) idsUsed), files));
    parts.add(part(NEWEST, Map.of(), files));
    parts.add(part(VECTORS, Map.of(COUNT, (long) vectors), files));
    if (files.containsKey(METADATA)) {
      parts.add(part(METADATA, Map.of(), files));
    }
    return new ShardContents(compacted, parts);
  }

  private static Part part(
      String kind, Map<String, Long> numbers, Map<String, List<StoredFile>> files) {
    return new Part(
        kind,
        "",
        versionOf(kind, files.getOrDefault(kind, List.of())),
        kind.equals(METADATA),
        numbers,
        files.getOrDefault(kind, List.of()));
  }

  /** The oldest version that has such files, so that as many releases as possible read them. */
  static int versionOf(String kind, List<StoredFile> files) {
    return kind.equals(VECTORS) && VectorIndex.hasFourBitCodes(files) ? VECTORS_WITH_RQ4 : 1;
  }

  /** The same with the version of the payloads that such entries need, if there are any. */
  public ShardContents withPayloadsThatShare(boolean any) {
    Part old = require(PAYLOAD, "");
    var sharing = new Part(PAYLOAD, "", PAYLOADS_THAT_SHARE, false, old.numbers(), old.files());
    return new ShardContents(
        compacted, parts.stream().map(part -> any && part.equals(old) ? sharing : part).toList());
  }

  /** The same with further parts. */
  public ShardContents with(List<Part> more) {
    return new ShardContents(compacted, Stream.concat(parts.stream(), more.stream()).toList());
  }

  /** The first part without which the shard cannot be opened and that this program cannot read. */
  public Optional<Part> unreadable() {
    return parts.stream().filter(part -> !part.optional() && !isKnown(part)).findFirst();
  }

  private static boolean isKnown(Part part) {
    Map<String, Integer> versions = part.vector().isEmpty() ? VERSIONS : NAMED_VERSIONS;
    return part.version() <= versions.getOrDefault(part.kind(), 0);
  }

  public Optional<Part> find(String kind) {
    return find(kind, "");
  }

  private Optional<Part> find(String kind, String vector) {
    return parts.stream()
        .filter(part -> part.kind().equals(kind) && part.vector().equals(vector) && isKnown(part))
        .findFirst();
  }

  /** A part that must be present. */
  public Part require(String kind, String vector) {
    return find(kind, vector)
        .orElseThrow(() -> new IllegalArgumentException("there is no part " + kind));
  }

  private long number(String kind, String name) {
    return require(kind, "").number(name);
  }

  /** The files of a part; none if it is missing. */
  public List<StoredFile> of(String kind) {
    return find(kind).map(Part::files).orElse(List.of());
  }

  /** All files. */
  public List<StoredFile> all() {
    return parts.stream().flatMap(part -> part.files().stream()).toList();
  }

  /** Operations that had not been removed. */
  public int rows() {
    return Math.toIntExact(number(ROWS, COUNT));
  }

  /** Length of the payload log. */
  public long payloadBytes() {
    return number(PAYLOAD, BYTES);
  }

  /** Slots of the table of ids. */
  public int idSlots() {
    return Math.toIntExact(number(IDS, SLOTS));
  }

  /** At most so many slots of the table of ids are not empty. */
  public int idsUsed() {
    return Math.toIntExact(number(IDS, USED));
  }

  /** Ordinals given out. */
  public int vectors() {
    return Math.toIntExact(number(VECTORS, COUNT));
  }

  /** Whether there is an index of metadata that can be read. */
  public boolean indexed() {
    return find(METADATA).isPresent();
  }

  /** Operations since the beginning. */
  public long operations() {
    return compacted.operations() + rows() - compacted.rows();
  }
}
