package io.vecraft.journal.archive;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.CheckpointSummary;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The folder {@code checkpoints/COLLECTION/SHARD}: manifests, and below {@code parts} the pieces of
 * their files. Every name ends with the SHA-256 of its object, so checkpoints share equal parts.
 */
record CheckpointFolder(ClusterArchive archive, long collectionId, int shard) {
  static final int FORMAT = 1;

  private static final String ROOT = "checkpoints";

  /** Timestamp, indexed vectors and bytes: a listing describes checkpoints without reading them. */
  private static final Pattern MANIFEST =
      Pattern.compile("([0-8]\\d{18})-(\\d{12})-(\\d{1,18})-[0-9a-f]{64}");

  /** Folders that are listed at the same time: each takes a round trip to the store. */
  static final int LISTINGS_MAX = 16;

  static List<CheckpointFolder> all(ClusterArchive archive) {
    return numbers(archive, ROOT)
        .gather(
            Gatherers.mapConcurrent(
                LISTINGS_MAX,
                id ->
                    numbers(archive, ROOT + "/" + id)
                        .map(shard -> new CheckpointFolder(archive, id, shard.intValue()))
                        .toList()))
        .flatMap(List::stream)
        .toList();
  }

  private static Stream<Long> numbers(ClusterArchive archive, String below) {
    return archive.store().folders(archive.path(below)).stream()
        .filter(name -> name.matches("\\d{1,18}"))
        .map(Long::valueOf)
        .sorted();
  }

  /** The names of the manifests, the newest first. */
  List<String> manifests() {
    return archive.all(folder()).reversed().stream().filter(MANIFEST.asMatchPredicate()).toList();
  }

  CheckpointSummary summary(String manifest) {
    MatchResult numbers = MANIFEST.matcher(manifest).results().findFirst().orElseThrow();
    return CheckpointSummary.newBuilder()
        .setCollectionId(collectionId)
        .setShard(shard)
        .setStamp(Long.parseLong(numbers.group(1)))
        .setIndexedVectors(Long.parseLong(numbers.group(2)))
        .setBytes(Long.parseLong(numbers.group(3)))
        .build();
  }

  /** A manifest of any format; empty if it is damaged or missing. */
  Optional<ArchivedCheckpoint> manifest(String name) {
    Optional<byte[]> content = verified(ofManifest(name));
    try {
      return content.isEmpty()
          ? Optional.empty()
          : Optional.of(ArchivedCheckpoint.parseFrom(content.get()))
              .filter(
                  found -> found.getFormat() > FORMAT || found.getSummary().equals(summary(name)));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  void write(ArchivedCheckpoint checkpoint) {
    byte[] content = checkpoint.toByteArray();
    CheckpointSummary summary = checkpoint.getSummary();
    String name =
        String.format(
            Locale.ROOT,
            "%019d-%012d-%d-%s",
            summary.getStamp(),
            summary.getIndexedVectors(),
            summary.getBytes(),
            hash(content));
    archive.store().put(archive.path(ofManifest(name)), content);
  }

  /** The parts that exist, in a set that the caller may change. */
  Set<String> parts() {
    return new HashSet<>(archive.all(folder() + "/parts"));
  }

  static List<String> partsOf(ArchivedCheckpoint checkpoint) {
    return checkpoint.getFilesList().stream()
        .flatMap(file -> file.getPartsList().stream())
        .toList();
  }

  /** The content of an object; empty if it is damaged or missing. */
  Optional<byte[]> verified(String object) {
    return archive.found(archive.path(object)).filter(content -> object.endsWith(hash(content)));
  }

  String damage(String object) {
    return "the object %s of the archive is damaged or missing".formatted(archive.path(object));
  }

  static String hash(byte[] content) {
    return Hashing.sha256().hashBytes(content).toString();
  }

  /** The name of a manifest's object in the folder of the cluster. */
  String ofManifest(String name) {
    return folder() + "/" + name;
  }

  /** The name of a part's object in the folder of the cluster. */
  String ofPart(String hash) {
    return folder() + "/parts/" + hash;
  }

  private String folder() {
    return ROOT + "/" + collectionId + "/" + shard;
  }
}
