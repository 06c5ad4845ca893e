package io.vecraft.storage.checkpoint;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.memory.StoredFiles;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * What a checkpoint of a shard consists of and where in the order it was cut. Lines of text, the
 * last one being the CRC32C of those before it.
 *
 * <p>Format 3, which is written, names the parts of the shard, each followed by its files:
 *
 * <pre>
 * vecraft shard checkpoint 3
 * cluster ID INCARNATION
 * shard COLLECTION SHARD
 * generation NUMBER
 * stamp APPLIED CATALOG SAFE_POINT
 * partition NUMBER
 * offsets DATA TRANSACTION SYSTEM
 * compacted STAMP OPERATIONS ROWS OUTCOMES
 * part KIND VERSION required|optional [vector=NAME] [SIZE=NUMBER ...]
 * file NAME LENGTH CHECKSUM
 * ...
 * crc32c CHECKSUM
 * </pre>
 *
 * A name of a vector is percent-encoded and left out for the default vector. New kinds of parts
 * need no new format: one that is optional is ignored, and rebuilt, by a program that does not know
 * it; any other is an {@link UnsupportedFormatException} there. Format 2 had a fixed set of parts;
 * it is read ({@link ManifestFormat2}). Format 4 is format 3 with deltas among the files; its
 * number keeps programs that know none from opening the shard.
 *
 * @param cluster id of the cluster whose journal it was made from
 * @param incarnation the cluster's incarnation
 * @param shard the shard
 * @param generation number of the checkpoint, part of the names of the files that it added
 * @param stamp everything up to here has been applied
 * @param catalogStamp stamp of the newest SYSTEM record merged
 * @param safePoint reads below it were refused
 * @param partition the DATA partition that the shard was in; 0 in one written before shards could
 *     be in another than they were made in
 * @param offsets where replay goes on
 * @param contents the files
 */
public record Manifest(
    String cluster,
    long incarnation,
    ShardId shard,
    long generation,
    long stamp,
    long catalogStamp,
    long safePoint,
    int partition,
    PartitionMerge.Offsets offsets,
    ShardContents contents) {
  /** Name of the file. */
  public static final String NAME = "MANIFEST";

  /** Name of the file of the checkpoint before. */
  public static final String PREVIOUS = "MANIFEST.previous";

  private static final String HEAD = "vecraft shard checkpoint ";
  private static final int FORMAT = 3;
  private static final int FORMAT_WITH_DELTAS = 4;
  private static final String VECTOR = "vector=";
  private static final String REQUIRED = "required";
  private static final String OPTIONAL = "optional";
  private static final String CHECKSUM = "crc32c ";

  /** The text, with its checksum. */
  public byte[] encode() {
    boolean deltas = contents.all().stream().anyMatch(StoredFiles::isDelta);
    StringBuilder text = new StringBuilder(HEAD);
    text.append(deltas ? FORMAT_WITH_DELTAS : FORMAT).append('\n');
    line(text, "cluster", cluster.isEmpty() ? "-" : cluster, incarnation);
    line(text, "shard", shard.collectionId(), shard.shard());
    line(text, "generation", generation);
    line(text, "stamp", stamp, catalogStamp, safePoint);
    line(text, "partition", partition);
    line(text, "offsets", offsets.data(), offsets.transaction(), offsets.system());
    Compacted compacted = contents.compacted();
    line(
        text,
        "compacted",
        compacted.stamp(),
        compacted.operations(),
        compacted.rows(),
        compacted.outcomes());
    for (Part part : contents.parts()) {
      List<Object> values = new ArrayList<>();
      values.add(part.kind());
      values.add(part.version());
      values.add(part.optional() ? OPTIONAL : REQUIRED);
      if (!part.vector().isEmpty()) {
        values.add(VECTOR + URLEncoder.encode(part.vector(), StandardCharsets.UTF_8));
      }
      new TreeMap<>(part.numbers()).forEach((name, number) -> values.add(name + "=" + number));
      line(text, "part", values.toArray());
      part.files().forEach(f -> line(text, "file", f.name(), f.length(), f.checksum()));
    }
    String checksum = checksum(text.toString());
    text.append(CHECKSUM).append(checksum).append('\n');
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void line(StringBuilder text, String key, Object... values) {
    text.append(key);
    for (Object value : values) {
      text.append(' ').append(value);
    }
    text.append('\n');
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%08x", crc.getValue());
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws UnsupportedFormatException if a newer program wrote it and this one cannot read it
   * @throws IOException says what is wrong when it is anything else
   */
  public static Manifest decode(byte[] bytes) throws IOException {
    String text = new String(bytes, StandardCharsets.UTF_8);
    int last = text.lastIndexOf(CHECKSUM);
    if (last < 0
        || !text.substring(last).equals(CHECKSUM + checksum(text.substring(0, last)) + "\n")) {
      throw new IOException("the checksum of the manifest differs");
    }
    try {
      return parse(text.substring(0, last));
    } catch (RuntimeException e) {
      throw new IOException("the manifest cannot be understood: " + e.getMessage(), e);
    }
  }

  private static Manifest parse(String text) throws IOException {
    List<String[]> lines = text.lines().map(line -> line.split(" ")).toList();
    String head = String.join(" ", lines.getFirst());
    int format = head.matches(HEAD + "\\d{1,9}") ? Integer.parseInt(lines.getFirst()[3]) : 0;
    if (format > FORMAT_WITH_DELTAS) {
      throw new UnsupportedFormatException("manifest format " + format);
    }
    List<String[]> entries = lines.subList(1, lines.size());
    var values = new ManifestValues(entries);
    return switch (format) {
      case FORMAT, FORMAT_WITH_DELTAS -> {
        var contents = new ShardContents(values.compacted(), parts(entries));
        Optional<Part> unreadable = contents.unreadable();
        if (unreadable.isPresent()) {
          throw new UnsupportedFormatException("part " + unreadable.get());
        }
        yield values.manifest(contents);
      }
      case ManifestFormat2.FORMAT -> values.manifest(ManifestFormat2.contents(values, entries));
      default -> throw new IOException("not a manifest: " + head);
    };
  }

  private static List<Part> parts(List<String[]> entries) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i)[0].equals("part")) {
        List<StoredFile> files =
            entries.subList(i + 1, entries.size()).stream()
                .takeWhile(entry -> entry[0].equals("file"))
                .map(entry -> ManifestValues.file(entry, 1))
                .toList();
        parts.add(part(entries.get(i), files));
      }
    }
    return parts;
  }

  private static Part part(String[] words, List<StoredFile> files) {
    String vector = "";
    Map<String, Long> numbers = new HashMap<>();
    for (String word : List.of(words).subList(4, words.length)) {
      if (word.startsWith(VECTOR)) {
        vector = URLDecoder.decode(word.substring(VECTOR.length()), StandardCharsets.UTF_8);
      } else {
        int equals = word.indexOf('=');
        numbers.put(word.substring(0, equals), Long.parseLong(word.substring(equals + 1)));
      }
    }
    return new Part(
        words[1], vector, Integer.parseInt(words[2]), words[3].equals(OPTIONAL), numbers, files);
  }

  /**
   * The same checkpoint as one of a cluster that was restored with it. It has refused no read
   * there.
   *
   * @param unchangedSince the logs have no record between this and its stamp
   */
  public Manifest of(String otherCluster, long otherIncarnation, long unchangedSince) {
    return new Manifest(
        otherCluster,
        otherIncarnation,
        shard,
        generation,
        Math.min(stamp, unchangedSince),
        catalogStamp,
        contents.compacted().stamp(),
        partition,
        offsets,
        contents);
  }

  /** The same cut with other files. */
  Manifest with(ShardContents other) {
    return new Manifest(
        cluster,
        incarnation,
        shard,
        generation,
        stamp,
        catalogStamp,
        safePoint,
        partition,
        offsets,
        other);
  }
}
