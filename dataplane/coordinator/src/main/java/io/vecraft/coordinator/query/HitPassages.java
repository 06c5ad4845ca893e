package io.vecraft.coordinator.query;

import io.vecraft.common.error.Warning;
import io.vecraft.index.text.QueryWords;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.PassageChoice;
import io.vecraft.proto.storage.PassageChoice.Matches;
import io.vecraft.storage.read.NamedVectors;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The option {@code passages} of a tree: by which vector and words the shards choose them. */
record HitPassages(PassageChoice choice, Optional<QueryVector> vector, List<TextSearch> texts) {
  /** Checks the option once all nodes are read; empty if the hits get no passages. */
  static Optional<HitPassages> of(
      QueryTree request,
      List<TextSearch> texts,
      CollectionDefinition collection,
      Place place,
      TreeState tree) {
    int asked =
        request.hasByPassage()
            ? request.getPassages()
            : place.atMost(request.getPassages(), QueryLimits.HIT_PASSAGES_MAX, "passages");
    if (!TextFields.hasPassages(collection)) {
      if (asked > 0) {
        tree.warn(
            Warning.NO_PASSAGES,
            place,
            "collection %s has no embedding with passages, so its hits have none"
                .formatted(collection.getName()));
      }
      return Optional.empty();
    }
    Optional<QueryVector> vector =
        tree.vectors().stream()
            .filter(one -> collection.hasEmbeddingColumn() && one.scoresBy(NamedVectors.DEFAULT))
            .findFirst();
    int limit = request.hasPassages() || (vector.isEmpty() && texts.isEmpty()) ? asked : 1;
    var choice =
        PassageChoice.newBuilder()
            .setLimit(limit)
            .setVector(NamedVector.newBuilder().setName(Embedding.serving(collection).name()))
            .setAnalysis(
                collection.getTextFieldsOrDefault(
                    TextFields.DEFAULT,
                    TextField.newBuilder().setRevision(TextFields.revision(collection)).build()));
    choice.setBestOfAll(request.getByPassage().getWanted());
    if (request.getByPassage().hasMinScore() && vector.isPresent()) {
      choice
          .setMinScore(request.getByPassage().getMinScore())
          .setMatches(request.getByPassage().getKeepsMatches() ? Matches.KEPT : Matches.REPORTED);
    }
    for (String field : List.of("title", TextFields.FILE_NAMES)) {
      if (collection.containsTextFields(field)) {
        choice.addTitleFields(field);
      }
    }
    return limit == 0
        ? Optional.empty()
        : Optional.of(new HitPassages(choice.build(), vector, texts));
  }

  /** Hands over the task with the choice, after the rounds that the vector needs. */
  void addTo(FetchTask task, Collection<List<Candidate>> hits, Consumer<FetchTask> then) {
    // The corrections are known only now.
    PassageChoice.Builder worded = choice.toBuilder();
    if (choice.getBestOfAll() > 0) {
      hits.forEach(group -> group.forEach(hit -> worded.putRecordScores(hit.id(), hit.score())));
    }
    for (TextSearch text : texts) {
      QueryWords words = text.wording().in(TextSearch.analysis(choice.getAnalysis()));
      worded.addAllWords(words.texts());
      words.groups().forEach(group -> worded.addGroups(Wording.message(group)));
    }
    FetchTask.Builder with = task.toBuilder().setPassages(worded);
    vector.ifPresentOrElse(
        known ->
            known.resolve(query ->
                then.accept(with.setPassages(worded.setVector(query.getVector())).build())),
        () -> then.accept(with.build()));
  }
}
