package io.vecraft.storage.shard.task;

import com.google.common.primitives.Floats;
import io.vecraft.common.Deadline;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.FieldTexts;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.PassageWords;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.PassageChoice;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.PassageSplitter;
import io.vecraft.storage.read.PassageTexts;
import io.vecraft.storage.shard.state.PassageValues;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.VectorColumn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the passages that a hit shows: by the sum of their similarity to the query's vector and
 * their score by its words, each scaled to 0..1 within the record. The shard does it, so that a
 * long text need not leave it. Used by one thread.
 */
final class BestPassages {
  private static final FieldPath TEXT = FieldPath.parse(TextFields.DEFAULT);
  private static final FieldPath FORMAT = FieldPath.parse("text_format");
  private static final PassageSplitter WITHOUT_MODEL =
      new PassageSplitter(text -> Math.ceilDiv(text.length(), 4), 256, 256);

  private final ShardState state;
  private final Optional<PassageValues> column;
  private final int limit;
  private final Optional<PassageSearch> byVector;
  private final Optional<PassageWords> byWords;
  private final Deadline deadline;

  private BestPassages(
      ShardState state, Optional<PassageValues> column, PassageChoice choice, Deadline deadline) {
    this.state = state;
    this.column = column;
    this.limit = choice.getLimit();
    this.deadline = deadline;
    this.byVector =
        choice.getVector().getDense().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new PassageSearch(
                    state,
                    column.orElseThrow(),
                    VectorQuery.newBuilder().setVector(choice.getVector()).build(),
                    deadline));
    TextField field = choice.getAnalysis();
    this.byWords =
        choice.getWordsCount() == 0
            ? Optional.empty()
            : Optional.of(
                new PassageWords(
                    Analysis.of(field.getLanguage(), field.getRevision()),
                    choice.getWordsList(),
                    choice.getGroupsList().stream().map(TextTasks::group).toList()));
  }

  /** Empty if the shard lacks the column that the choice names. */
  static Optional<BestPassages> of(ShardState state, PassageChoice choice, Deadline deadline) {
    if (choice.getVector().getName().isEmpty()) {
      return Optional.of(new BestPassages(state, Optional.empty(), choice, deadline));
    }
    return state
        .named()
        .find(choice.getVector().getName())
        .map(VectorColumn::values)
        .filter(PassageValues.class::isInstance)
        .map(column ->
            new BestPassages(state, Optional.of((PassageValues) column), choice, deadline));
  }

  /** The best first; none if the record's vectors are not those of its text. */
  List<FoundPassage> in(int row) {
    deadline.check("choosing passages");
    byte[] metadata = state.payloads().metadata(state.rows().payload(row));
    String text = String.join("", FieldTexts.of(metadata, TEXT).texts());
    boolean isMarkdown = FieldTexts.of(metadata, FORMAT).texts().contains("markdown");
    List<PassageVector> spans =
        column
            .map(values -> values.spans(values.vectors().ordinal(row)))
            .orElseGet(() -> split(text));
    List<String> parts = PassageTexts.of(text, spans);
    if (parts.isEmpty()) {
      return List.of();
    }
    Optional<float[]> similarities = byVector.map(search -> search.scores(row));
    double[] sums = new double[parts.size()];
    similarities.ifPresent(scores -> addScaled(scores, sums));
    byWords.filter(_ -> parts.size() > 1).ifPresent(words -> addScaled(words.scores(parts), sums));
    return IntStream.range(0, sums.length)
        .boxed()
        .sorted(Comparator.comparingDouble(i -> -sums[i]))
        .limit(limit)
        .map(i -> {
          FoundPassage.Builder found =
              FoundPassage.newBuilder()
                  .setStart(spans.get(i).getStart())
                  .setEnd(spans.get(i).getEnd())
                  .setText(parts.get(i));
          similarities.ifPresent(scores -> found.setScore(scores[i]));
          byWords.ifPresent(words -> found.addAllRanges(words.ranges(parts.get(i))));
          return PassagePlace.added(found, text, isMarkdown);
        })
        .toList();
  }

  private static void addScaled(float[] scores, double[] sums) {
    double least = Floats.min(scores);
    double range = Floats.max(scores) - least;
    for (int i = 0; range > 0 && i < sums.length; i++) {
      sums[i] += (scores[i] - least) / range;
    }
  }

  private List<PassageVector> split(String text) {
    var spans = new ArrayList<PassageVector>();
    int units = 0;
    int end = 0;
    for (PassageSplitter.Span span : WITHOUT_MODEL.split(text, deadline)) {
      int start = end + text.codePointCount(units, span.start());
      end = start + text.codePointCount(span.start(), span.end());
      units = span.end();
      spans.add(PassageVector.newBuilder().setStart(start).setEnd(end).build());
    }
    return spans;
  }
}
