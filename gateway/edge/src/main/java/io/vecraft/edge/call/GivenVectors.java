package io.vecraft.edge.call;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.StoredTexts.Pair;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;

/**
 * Upserts that bring a vector and a text into a collection that embeds. Safe for concurrent use.
 *
 * <ul>
 *   <li>A record that was read, edited and written back has the vector of its former text. That
 *       vector is outdated, and the new text is embedded.
 *   <li>Every other vector is the caller's own, and stays. Some are compared with their texts, so
 *       that those of another model do not arrive without a warning.
 * </ul>
 */
final class GivenVectors {
  static final String FOREIGN =
      "the vector is not the one that the collection's embedding makes of the text, so a search by"
          + " meaning may miss the record. Unless that is intended, write the records without their"
          + " vectors. Others may be affected too";
  static final String UNCHECKED =
      "the vector is stored as given, and could not be compared with the text: ";

  /** The part of a call's time that one comparison may take; the write needs the rest. */
  private static final int TIME_PART = 3;

  private final StoredTexts stored;
  private final TextEmbedder texts;

  GivenVectors(StoredTexts stored, TextEmbedder texts) {
    this.stored = stored;
    this.texts = texts;
  }

  private record Given(int position, Pair pair, Subject subject) {}

  /**
   * The texts whose upserts have an outdated vector, by position. Blocks.
   *
   * @param path of the record at a position
   */
  Map<Integer, String> outdated(
      Call call, String collection, List<WriteItem.Upsert> upserts, IntFunction<String> path) {
    var given = new LinkedHashMap<String, Given>();
    for (int i = 0; i < upserts.size(); i++) {
      WriteItem.Upsert upsert = upserts.get(i);
      Optional<String> text =
          upsert.vector().length == 0 ? Optional.empty() : StoredTexts.textIn(upsert.metadata());
      if (text.isPresent()) {
        String key = upsert.id().isEmpty() ? UUID.randomUUID().toString() : upsert.id();
        var subject = new Subject(upsert.id(), Checks.under(path.apply(i), "vector"));
        given.put(key, new Given(i, new Pair(key, text.get(), upsert.vector()), subject));
      }
    }
    var outdated = new TreeMap<Integer, String>();
    if (given.isEmpty() || !texts.embeds(call, collection)) {
      return outdated;
    }
    var changed = new HashSet<String>();
    for (String id : ofFormerTexts(call, collection, given, changed)) {
      Given record = Objects.requireNonNull(given.remove(id));
      outdated.put(record.position(), record.pair().text());
    }
    compareSome(call, collection, given.values(), changed);
    return outdated;
  }

  /**
   * The ids of the records that have another text than the stored one, and still its vector.
   *
   * @param changed gets the ids of all that replace a record with another text or vector
   */
  private Set<String> ofFormerTexts(
      Call call, String collection, Map<String, Given> given, Set<String> changed) {
    List<String> ids =
        given.values().stream().map(g -> g.subject().id()).filter(id -> !id.isEmpty()).toList();
    var former = new TreeMap<String, Pair>();
    try {
      stored.readEach(
          briefly(call),
          collection,
          ids,
          record -> {
            Pair now = Objects.requireNonNull(given.get(record.id())).pair();
            String text = StoredTexts.textIn(record.metadata()).orElse("");
            boolean sameVector = StoredTexts.isCopy(now.vector(), record.vector());
            if (!sameVector || !text.equals(now.text())) {
              changed.add(record.id());
              if (sameVector && !text.isEmpty()) {
                former.put(record.id(), new Pair(record.id(), text, now.vector()));
              }
            }
          });
    } catch (VecraftException e) {
      // The journal takes a write with vectors while no replica can be read.
      warnUnchecked(call, ids.stream().map(given::get).toList(), e);
      return Set.of();
    }
    try {
      return stored.belonging(call, collection, former.values());
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      // So does a server that lacks the model.
      warnUnchecked(call, former.keySet().stream().map(given::get).toList(), e);
      return Set.of();
    }
  }

  private static void warnUnchecked(Call call, List<Given> records, VecraftException e) {
    for (Given record : records) {
      call.warnings().add(StoredTexts.VECTOR_MISMATCH, record.subject(), UNCHECKED + e.reason());
    }
  }

  private void compareSome(
      Call call, String collection, Collection<Given> given, Set<String> changed) {
    List<Given> some = List.of();
    try {
      some =
          given.stream()
              .sorted(Comparator.comparing(record -> !changed.contains(record.pair().id())))
              .limit(texts.comparedMax(call, collection, given.size()))
              .toList();
      Set<String> right =
          stored.belonging(briefly(call), collection, some.stream().map(Given::pair).toList());
      some.stream()
          .filter(record -> !right.contains(record.pair().id()))
          .forEach(record ->
              call.warnings().add(StoredTexts.VECTOR_MISMATCH, record.subject(), FOREIGN));
    } catch (VecraftException e) {
      warnUnchecked(call, some, e);
    }
  }

  static Call briefly(Call call) {
    return call.until(
        new Deadline(System.nanoTime() + call.deadline().remainingNanos() / TIME_PART));
  }
}
