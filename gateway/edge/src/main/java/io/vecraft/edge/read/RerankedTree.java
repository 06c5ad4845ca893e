package io.vecraft.edge.read;

import com.google.common.primitives.Floats;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.FieldTexts;
import io.vecraft.index.metadata.Projection;
import io.vecraft.inference.embedding.Rerankers;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.query.TextSource;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A tree with {@code rerank}: what is read for it, and how its page is cut from that. */
final class RerankedTree {
  private static final String NAME = "rerank";
  private static final int HITS_DEFAULT = 30;

  /** Two passages of the default size fill the usual window of 512 tokens. */
  private static final int PASSAGES = 2;

  /** About 4,000 tokens; few models read more. */
  private static final int DOCUMENT_CHARS_MAX = 16_000;

  private final QueryTree asked;
  private final String place;
  private final int hits;
  private final String query;
  private final List<String> textFields;
  private final boolean hasPassages;

  /**
   * Checks the option.
   *
   * @param place precedes the fields of the tree in errors and warnings
   */
  RerankedTree(QueryTree asked, CollectionDefinition collection, String place) {
    this.asked = asked;
    this.place = place;
    // It never depends on the offset, so that all pages are cut from the same list.
    this.hits =
        asked.getRerank().getHits() > 0
            ? asked.getRerank().getHits()
            : Math.clamp(asked.getK(), HITS_DEFAULT, Rerankers.HITS_MAX);
    this.query = words(asked.getQuery()).findFirst().orElse(asked.getRerank().getQuery());
    this.textFields =
        collection.getTextFieldsCount() == 0
            ? List.of(TextFields.DEFAULT)
            : collection.getTextFieldsMap().keySet().stream().sorted().toList();
    // What the reranker reads must not depend on what the answer includes.
    this.hasPassages =
        TextFields.showsPassages(collection, /* withMetadata= */ false) && !asked.hasByPassage();
    if (!collection.hasReranker()) {
      throw invalid("the collection has no reranker; add one to its definition");
    }
    if (asked.getOrderByCount() > 0 || asked.hasGroupBy()) {
      throw invalid("rerank excludes order_by and group_by");
    }
    if (asked.hasByPassage() && hits > QueryLimits.CANDIDATES_DEFAULT) {
      throw invalid("by_passage reranks at most " + QueryLimits.CANDIDATES_DEFAULT + " passages");
    }
    if (asked.getK() > hits) {
      throw invalid("k is %d, but only %d hits are reranked".formatted(asked.getK(), hits));
    }
    // The words of an empty search box find nothing, which is no mistake.
    if (query.isBlank() && words(asked.getQuery()).findAny().isEmpty()) {
      throw invalid("a reranker needs the query as a text, and this search has none");
    }
    if (asked.getFieldsCount() > 0 && !asked.getInclude().getMetadata()) {
      throw Checks.invalid(
          "fields chooses parts of the metadata, which this query leaves out", place + "fields");
    }
  }

  /** The words of the text nodes in a part of a tree, whatever kinds of nodes contain them. */
  private static Stream<String> words(Object part) {
    return switch (part) {
      case TextSource text -> Stream.of(text.getWords());
      case Message message -> message.getAllFields().values().stream().flatMap(RerankedTree::words);
      case List<?> list -> list.stream().flatMap(RerankedTree::words);
      default -> Stream.empty();
    };
  }

  private VecraftException invalid(String reason) {
    return Checks.invalid(reason, field());
  }

  String field() {
    return place + NAME;
  }

  String query() {
    return query;
  }

  /** The tree that finds the hits to rerank, with their texts. */
  QueryTree widened() {
    QueryTree.Builder tree = asked.toBuilder().clearRerank();
    if (asked.getK() == 0) {
      return tree.build();
    }
    tree.clearOffset().setK(hits).getIncludeBuilder().setMetadata(true);
    if (!asked.getInclude().getMetadata() || asked.getFieldsCount() > 0) {
      textFields.forEach(field ->
          tree.addFields(FieldPath.parse(field).asTextField().getLast().beforeSteps().toString()));
    }
    if (tree.getFieldsCount() > QueryLimits.FIELDS_MAX) {
      tree.clearFields();
    }
    if (hasPassages) {
      tree.setPassages(Math.max(PASSAGES, asked.getPassages()));
    }
    return tree.build();
  }

  /**
   * The page that was asked for.
   *
   * @param found for the {@link #widened} tree
   * @param warnings of that read; they are changed to those of the page
   */
  QueryPage page(
      QueryPage found, Function<List<String>, float[]> reranker, List<Warning> warnings) {
    for (int i = 0; i < textFields.size(); i++) {
      String added = place + "fields[" + (asked.getFieldsCount() + i) + "]";
      warnings.removeIf(warning -> warning.field().equals(added));
    }
    if (asked.getOffset() + asked.getK() > hits && found.getHitsCount() == hits) {
      warnings.add(
          new Warning(
              Warning.BEYOND_CANDIDATES,
              place + "offset",
              "the page ends at %d, but only %d hits are reranked; raise rerank, to the same number on every page"
                  .formatted(asked.getOffset() + asked.getK(), hits)));
    }
    List<String> documents =
        found.getHitsList().stream().map(hit -> document(hit.getRecord())).toList();
    // Services refuse an empty document, so a hit without a text gets the lowest score.
    float[] scores = reranker.apply(documents.stream().filter(text -> !text.isBlank()).toList());
    float lowest = scores.length == 0 ? 0 : Math.min(0, Math.nextDown(Floats.min(scores)));
    if (scores.length < documents.size()) {
      warnings.add(
          new Warning(
              Warning.FIELD_MISSING,
              field(),
              "%d of %d hits have no text in %s, so they come last"
                  .formatted(
                      documents.size() - scores.length,
                      documents.size(),
                      String.join(", ", textFields))));
    }
    var scored = new ArrayList<QueryHit.Builder>();
    int next = 0;
    for (int i = 0; i < documents.size(); i++) {
      scored.add(
          found.getHits(i).toBuilder()
              .setScore(documents.get(i).isBlank() ? lowest : scores[next++]));
    }
    scored.sort(Comparator.comparingDouble(hit -> -hit.getScore()));
    return found.toBuilder()
        .clearHits()
        .addAllHits(
            scored.stream().skip(asked.getOffset()).limit(asked.getK()).map(this::shown).toList())
        .build();
  }

  /** A model cuts the end of a document, so short fields such as a title come first. */
  private String document(StoredRecord record) {
    byte[] metadata = record.getMetadata().toByteArray();
    List<FoundPassage> best =
        hasPassages || asked.hasByPassage() ? record.getPassagesList() : List.of();
    Stream<String> fields =
        textFields.stream()
            .filter(field -> best.isEmpty() || !field.equals(TextFields.DEFAULT))
            .map(
                field -> String.join("\n", FieldTexts.of(metadata, FieldPath.parse(field)).texts()))
            .sorted(Comparator.comparingInt(String::length));
    Stream<String> passages = best.stream().limit(PASSAGES).map(FoundPassage::getText);
    String text =
        Stream.concat(fields, passages)
            .filter(part -> !part.isBlank())
            .collect(Collectors.joining("\n"));
    int[] kept = text.codePoints().limit(DOCUMENT_CHARS_MAX).toArray();
    return new String(kept, 0, kept.length);
  }

  /** The hit without what was read for the reranker alone. */
  private QueryHit shown(QueryHit.Builder hit) {
    if (hit.getScoresList().stream().anyMatch(score -> score.getSource().equals(NAME))) {
      throw invalid("a node is named rerank; it needs another name in scores");
    }
    // A hit with a second score no longer takes its distance from the first.
    float distance = Pages.distance(hit.build());
    if (!Float.isNaN(distance)) {
      hit.setDistance(distance);
    }
    hit.addScores(SourceScore.newBuilder().setSource(NAME).setScore(hit.getScore()));
    StoredRecord.Builder record = hit.getRecordBuilder();
    Projection fields =
        Projection.of(asked.getFieldsList().stream().map(FieldPath::inFilter).toList());
    record.setMetadata(
        asked.getInclude().getMetadata()
            ? ByteString.copyFrom(fields.apply(record.getMetadata().toByteArray()))
            : ByteString.EMPTY);
    while (record.getPassagesCount() > (asked.hasPassages() ? asked.getPassages() : 1)) {
      record.removePassages(record.getPassagesCount() - 1);
    }
    return hit.build();
  }
}
