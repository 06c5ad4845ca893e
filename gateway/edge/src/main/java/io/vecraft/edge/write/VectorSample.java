package io.vecraft.edge.write;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.text.PassageDraft;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.PassageTexts;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the vectors that the caller of one write gives. Some are compared with their texts, so
 * that those of another model do not arrive without a warning. Given passages count as the
 * embedding's own if the sample is. For one use.
 */
final class VectorSample {
  private static final String ADVICE =
      ". Unless that is intended, write the records without their vectors. Others may be affected too";
  private static final String FOREIGN =
      "the vector is not the one that the collection's embedding makes of the text, so a search by meaning may miss the record"
          + ADVICE;
  private static final String UNSPLIT =
      "the record has a vector of its own, so its long text gets no passages" + ADVICE;

  private final TextEmbedder texts;
  private final StoredTexts stored;
  private final Call call;
  private final String collection;
  private final PassageEmbedder serving;
  private final List<Given> given = new ArrayList<>();

  /**
   * @param parts the text of each vector
   */
  private record Given(TextChange change, boolean replaces, NamedVector value, List<String> parts) {
    StoredTexts.Pair last() {
      return new StoredTexts.Pair(
          Integer.toString(change.position()),
          parts.getLast(),
          parts.size() == 1
              ? change.vector()
              : WireBytes.floats(value.getPassagesList().getLast().getVector()));
    }

    NamedVector hashed() {
      NamedVector.Builder hashed = value.toBuilder();
      for (int i = 0; Embedding.isOfText(value) && i < parts.size(); i++) {
        hashed.getPassagesBuilder(i).setHash(PassageDraft.hash(parts.get(i)));
      }
      return hashed.build();
    }
  }

  VectorSample(
      TextEmbedder texts,
      StoredTexts stored,
      Call call,
      String collection,
      PassageEmbedder serving) {
    this.texts = texts;
    this.stored = stored;
    this.call = call;
    this.collection = collection;
    this.serving = serving;
  }

  /**
   * @param replaces whether a record with another text or vector is stored; those are compared
   *     first
   */
  void add(TextChange change, boolean replaces) {
    NamedVector own = serving.embedding().own(WireBytes.of(change.vector()));
    String field = change.subject("passages").field();
    if (change.isPatch() || change.text().isEmpty()) {
      if (change.passages().size() > 1) {
        throw Checks.invalid("passages are parts of the record's text, and it has none", field);
      }
      serving.put(change.position(), own);
    } else if (change.passages().isEmpty()) {
      given.add(new Given(change, replaces, own, List.of(change.text().get())));
    } else {
      List<String> parts = PassageTexts.of(change.text().get(), change.passages());
      if (parts.isEmpty()) {
        throw Checks.invalid(
            "the passages are not those of the text: they must follow each other and cover all of it but white space. To embed the text, leave out passages and vector",
            field);
      }
      given.add(
          new Given(
              change,
              replaces,
              own.toBuilder().clearPassages().addAllPassages(change.passages()).build(),
              parts));
    }
  }

  /** Blocks. */
  void store() {
    boolean trusted = !given.isEmpty() && matches();
    given.forEach(one -> serving.put(one.change.position(), trusted ? one.hashed() : one.value));
  }

  private boolean matches() {
    given.sort(
        Comparator.comparing((Given one) -> !one.replaces)
            .thenComparingInt(one -> -one.parts.size())
            .thenComparingInt(one -> one.change.position()));
    List<Given> some = serving.embedding().isColumn() ? given : List.of();
    try {
      Optional<Given> unsplit =
          given.stream()
              .filter(one -> !Embedding.isOfText(one.value))
              .max(Comparator.comparingInt(one -> one.parts.getFirst().length()))
              .filter(one -> serving.splits(one.parts.getFirst()));
      if (unsplit.isPresent()) {
        warn(call, unsplit.get().change, UNSPLIT);
        return false;
      }
      some =
          given.stream()
              .limit(
                  texts.comparedMax(
                      call, collection, given.stream().mapToInt(one -> one.parts.size()).sum()))
              .toList();
      Set<String> right =
          stored.belonging(
              StoredTexts.briefly(call), collection, some.stream().map(Given::last).toList());
      some.stream()
          .filter(one -> !right.contains(one.last().id()))
          .forEach(one -> warn(call, one.change, FOREIGN));
      return !some.isEmpty() && right.size() == some.size();
    } catch (VecraftException e) {
      some.forEach(one -> warnUnchecked(call, one.change, e));
      return false;
    }
  }

  static void warnUnchecked(Call call, TextChange change, VecraftException cause) {
    warn(
        call,
        change,
        (change.isPatch() ? "the vector stays" : "the vector is stored as given")
            + ", and could not be compared with the text: "
            + cause.reason());
  }

  private static void warn(Call call, TextChange change, String reason) {
    call.warnings()
        .add(
            TextRule.VECTOR_MISMATCH, change.subject(change.isPatch() ? "text" : "vector"), reason);
  }
}
