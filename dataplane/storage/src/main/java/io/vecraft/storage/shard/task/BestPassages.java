package io.vecraft.storage.shard.task;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.StoredJson;
import io.vecraft.index.text.IndexedField;
import io.vecraft.index.text.PassageWords;
import io.vecraft.index.text.Spans;
import io.vecraft.index.text.TextOutline;
import io.vecraft.index.text.TextView;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.FoundPassageOrBuilder;
import io.vecraft.proto.storage.PassageChoice;
import io.vecraft.proto.storage.PassageChoice.Matches;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.shard.state.PassageValues;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardText;
import io.vecraft.storage.shard.state.VectorColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Chooses the passages that a hit shows: by the sum of their similarity to the query's vector and
 * their score by its words, each scaled to 0..1 within the record. It decodes only these of the
 * text. Used by one thread.
 */
final class BestPassages implements AutoCloseable {
  /** What comparing or counting a passage costs, as the {@link WorkLimit} counts. */
  private static final int PASSAGE_WORK = 50;

  private final ShardState state;
  private final PassageChoice choice;
  private final long asOf;
  private final WorkLimit limit;
  private final Deadline deadline;
  private final Optional<PassageValues> column;
  private final Optional<PassageSearch> byVector;
  private final IndexedField field;
  private final List<FieldPath> titleFields;
  private final PassageWords words;
  private Optional<TextView> view = Optional.empty();
  private boolean hasAskedIndex;

  /** The best rank scores so far. Records come the best first, so most need no work. */
  private final PriorityQueue<Float> winners = new PriorityQueue<>();

  private final Set<String> texts = new HashSet<>();

  // By passage; they are reused for each record.
  private float[] similarities = new float[0];
  private float[] wordScores = new float[0];
  private float[] sums = new float[0];

  BestPassages(
      ShardState state, PassageChoice choice, long asOf, WorkLimit limit, Deadline deadline) {
    this.state = state;
    this.choice = choice;
    this.asOf = asOf;
    this.limit = limit;
    this.deadline = deadline;
    this.column =
        state
            .named()
            .find(choice.getVector().getName())
            .map(VectorColumn::values)
            .filter(PassageValues.class::isInstance)
            .map(PassageValues.class::cast);
    this.byVector =
        column
            .filter(_ -> !choice.getVector().getDense().isEmpty())
            .map(values ->
                new PassageSearch(
                    state,
                    values,
                    VectorQuery.newBuilder().setVector(choice.getVector()).build(),
                    deadline,
                    limit));
    this.field = ShardText.field(TextFields.DEFAULT, choice.getAnalysis());
    this.titleFields = choice.getTitleFieldsList().stream().map(FieldPath::parse).toList();
    this.words =
        new PassageWords(
            field.analysis(),
            choice.getWordsList(),
            choice.getGroupsList().stream().map(TextTasks::group).toList());
  }

  /** The best first; none if the record's vectors are not those of its text. */
  List<FoundPassage> in(int row, String id) {
    float ofRecord = choice.getRecordScoresOrDefault(id, 0);
    if (!mayWin(ofRecord)) {
      return List.of();
    }
    Optional<Spans> embedded =
        column
            .filter(_ -> state.hasVector(choice.getVector().getName(), asOf).test(row))
            .map(values -> values.spans(row));
    boolean isCompared = embedded.isPresent() && byVector.isPresent();
    if (choice.hasMinScore() && !isCompared && choice.getMatches() != Matches.KEPT) {
      return List.of();
    }
    StoredJson metadata = state.payloads().inPlace(state.rows().payload(row));
    moveTo(row, metadata);
    Spans spans = embedded.orElseGet(words.outline()::passages);
    if (!words.outline().fits(spans)) {
      return List.of();
    }
    if (spans.count() > 1 || choice.hasMinScore()) {
      words.readTitle(metadata, titleFields);
    }
    score(row, spans, isCompared);
    boolean dropsMatch = choice.hasMinScore() && applyThreshold(spans, isCompared);
    var found = new ArrayList<FoundPassage>();
    int first = 0;
    float rank = ofRecord;
    while (found.size() < choice.getLimit()) {
      int best = 0;
      for (int i = 1; i < spans.count(); i++) {
        best = sums[i] > sums[best] ? i : best;
      }
      boolean matches = isCompared || wordScores[best] > 0 || found.isEmpty();
      first = found.isEmpty() ? best : first;
      // They keep their order within the record, so that every page is cut from the same list.
      rank = Math.min(rank, ofRecord - Math.abs(ofRecord) * loss(best, first, isCompared));
      if (sums[best] < 0 || (choice.getBestOfAll() > 0 && !matches) || !mayWin(rank)) {
        break;
      }
      sums[best] = -1;
      FoundPassage.Builder passage =
          cite(metadata, spans.start(best), spans.end(best)).setRankScore(rank);
      if (choice.getBestOfAll() > 0 && !compete(passage, found)) {
        continue;
      }
      found.add((isCompared ? passage.setScore(similarities[best]) : passage).build());
    }
    if (dropsMatch && found.isEmpty()) {
      found.add(FoundPassage.newBuilder().setDropped(true).setRankScore(ofRecord).build());
    }
    return found;
  }

  /** Equal passages take one place. Returns false if its own record has given it already. */
  private boolean compete(FoundPassageOrBuilder passage, List<FoundPassage> ofRecord) {
    if (!texts.add(passage.getText())) {
      return ofRecord.stream().noneMatch(other -> other.getText().equals(passage.getText()));
    }
    winners.add(passage.getRankScore());
    if (winners.size() > choice.getBestOfAll()) {
      winners.remove();
    }
    return true;
  }

  /** A passage that it drops gets a negative sum. Returns whether that is to be reported. */
  private boolean applyThreshold(Spans spans, boolean isCompared) {
    BitSet matches =
        choice.getMatches() == Matches.DROPPED ? new BitSet() : words.withAllWords(spans);
    boolean dropsMatch = false;
    for (int i = 0; i < spans.count(); i++) {
      boolean isSpared = matches.get(i) && choice.getMatches() == Matches.KEPT;
      if (!isSpared && (!isCompared || similarities[i] < choice.getMinScore())) {
        sums[i] = -1;
        dropsMatch |= matches.get(i);
      }
    }
    return dropsMatch;
  }

  private boolean mayWin(float rank) {
    return winners.isEmpty() || winners.size() < choice.getBestOfAll() || rank > winners.element();
  }

  /** The share of the best passage's scores that another lacks, as the mean of vector and words. */
  private float loss(int passage, int best, boolean isCompared) {
    float ofVector =
        !isCompared || similarities[best] == 0
            ? 0
            : (similarities[best] - similarities[passage]) / Math.abs(similarities[best]);
    float byWords = wordScores[best] == 0 ? 0 : 1 - wordScores[passage] / wordScores[best];
    return (ofVector + byWords) / (isCompared && wordScores[best] > 0 ? 2 : 1);
  }

  private void moveTo(int row, StoredJson metadata) {
    Runnable check =
        () -> {
          deadline.check("choosing passages");
          limit.spend(PASSAGE_WORK);
        };
    check.run();
    boolean isLong = PassageWords.mayBeIndexed(metadata.length());
    if (isLong && !hasAskedIndex) {
      hasAskedIndex = true;
      int end = state.rows().firstAbove(asOf);
      view =
          limit.applies()
              ? state.text().refreshedView(List.of(field), end)
              : state.text().nearView(field, end, deadline);
    }
    if (!isLong || view.isEmpty() || !words.moveTo(view.get(), field, row, metadata, check)) {
      limit.spend((long) WorkLimit.ANALYSED_BYTE * metadata.length());
      words.moveTo(metadata.bytes(0, metadata.length()), check);
    }
  }

  private void score(int row, Spans spans, boolean isCompared) {
    int count = spans.count();
    limit.spend((long) PASSAGE_WORK * count);
    if (sums.length < count) {
      sums = new float[count + count / 4];
      similarities = sums.clone();
      wordScores = sums.clone();
    }
    Arrays.fill(sums, 0, count, 0);
    words.score(spans, wordScores);
    addScaled(wordScores, count);
    if (isCompared) {
      byVector.orElseThrow().score(row, similarities);
      addScaled(similarities, count);
    }
  }

  private void addScaled(float[] scores, int count) {
    double least = scores[0];
    double most = scores[0];
    for (int i = 1; i < count; i++) {
      least = Math.min(least, scores[i]);
      most = Math.max(most, scores[i]);
    }
    for (int i = 0; most > least && i < count; i++) {
      sums[i] += (float) ((scores[i] - least) / (most - least));
    }
  }

  private FoundPassage.Builder cite(StoredJson metadata, int start, int end) {
    limit.spend((long) WorkLimit.ANALYSED_BYTE * (end - start));
    TextOutline.Cited cited =
        words.outline().cite(metadata, start, end, text -> words.ranges(text, start));
    return FoundPassage.newBuilder()
        .setStart(start)
        .setEnd(end)
        .setText(cited.text())
        .addAllRanges(cited.ranges())
        .setLine(cited.line())
        .setPage(cited.page())
        .setHeading(cited.heading())
        .setHeader(cited.header());
  }

  @Override
  public void close() {
    view.ifPresent(TextView::close);
  }
}
