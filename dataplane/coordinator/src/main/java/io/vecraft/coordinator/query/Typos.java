package io.vecraft.coordinator.query;

import com.google.protobuf.ByteString;
import io.vecraft.index.text.QueryWords.Plain;
import io.vecraft.proto.storage.FoundSpellings;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.SpellingsTask;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.proto.storage.TextStatistics;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides which words of a query are typos, and of what. All counts are sums over the shards and
 * the searched fields, so a word that only one field has is no typo.
 *
 * <ol>
 *   <li>A plain word that few records have is a suspect; those records may have the same typo.
 *   <li>A near spelling is a candidate if far more records have it. That rules out other forms of
 *       the suspect, whose records count for its stem too.
 *   <li>The fewest edits win, then the most records, then the lowest bytes.
 * </ol>
 */
final class Typos {
  private static final int SUSPECTS_MAX = 32;
  private static final int SUSPECT_RECORDS_MAX = 2;
  private static final int COMMONER_BY = 10;
  private static final long UNCOUNTED = -1;

  private static final Comparator<FoundSpellings.Entry> BEST_FIRST =
      Comparator.comparingInt(FoundSpellings.Entry::getEdits)
          .thenComparingLong(entry -> -entry.getRecords())
          .thenComparing(
              FoundSpellings.Entry::getSpellingBytes,
              ByteString.unsignedLexicographicalComparator());

  /** A word, and in how many fields it is plain. */
  private record Suspect(Plain word, long records, int fields) {
    /** The records that must have its correction. */
    long needed() {
      return COMMONER_BY * records + 1;
    }

    Suspect and(Suspect other) {
      return new Suspect(word, records + other.records, fields + other.fields);
    }
  }

  private final TextQuery query;
  private final List<Suspect> suspects;

  Typos(Wording wording, TextQuery query, TextStatistics statistics) {
    this.query = query;
    var byOffset = new TreeMap<Integer, Suspect>();
    for (int f = 0; f < query.getFieldsCount(); f++) {
      TextQuery.Field field = query.getFields(f);
      List<Long> counts = statistics.getFields(f).getDocumentFrequenciesList();
      if (counts.isEmpty() || Collections.min(counts) > SUSPECT_RECORDS_MAX) {
        break;
      }
      Map<String, Long> byTerm = new HashMap<>();
      for (int t = 0; t < field.getTermsCount(); t++) {
        byTerm.put(field.getTerms(t), counts.get(t));
      }
      for (Plain word : wording.in(TextSearch.analysis(field.getDefinition())).plainWords()) {
        // A word that a long query leaves out has no count.
        long most = UNCOUNTED;
        for (String term : word.terms()) {
          most = Math.max(most, byTerm.getOrDefault(term, UNCOUNTED));
        }
        for (int g = 0; g < field.getGroupsCount(); g++) {
          if (field.getGroups(g).getStart() == word.start()) {
            most = Math.max(most, counts.get(field.getTermsCount() + g));
          }
        }
        if (most != UNCOUNTED) {
          byOffset.merge(word.start(), new Suspect(word, most, 1), Suspect::and);
        }
      }
    }
    this.suspects =
        byOffset.isEmpty()
            ? List.of()
            : byOffset.values().stream()
                .filter(s -> s.fields == query.getFieldsCount() && s.records <= SUSPECT_RECORDS_MAX)
                .limit(SUSPECTS_MAX)
                .toList();
  }

  /** Finds the corrections, in one round if there are suspects. */
  void find(Rounds rounds, Consumer<Map<Plain, String>> then) {
    if (suspects.isEmpty()) {
      then.accept(Map.of());
      return;
    }
    var task = SpellingsTask.newBuilder();
    query.getFieldsList().forEach(f -> task.addFields(f.toBuilder().clearTerms().clearGroups()));
    task.putAllWords(
        suspects.stream()
            .collect(Collectors.toMap(s -> s.word.spelling(), Suspect::needed, Math::max)));
    rounds.askAll(ShardTask.newBuilder().setSpellings(task), found -> then.accept(choose(found)));
  }

  private Map<Plain, String> choose(List<TaskResult> shards) {
    Map<List<String>, FoundSpellings.Entry> sums = new HashMap<>();
    for (TaskResult shard : shards) {
      for (FoundSpellings.Entry entry : shard.getSpellings().getEntriesList()) {
        sums.merge(
            List.of(entry.getWord(), entry.getSpelling()),
            entry,
            (a, b) -> a.toBuilder().setRecords(a.getRecords() + b.getRecords()).build());
      }
    }
    Map<Plain, String> chosen = new LinkedHashMap<>();
    for (Suspect suspect : suspects) {
      sums.values().stream()
          .filter(near -> near.getWord().equals(suspect.word.spelling()))
          .filter(near -> near.getRecords() >= suspect.needed())
          .min(BEST_FIRST)
          .ifPresent(near -> chosen.put(suspect.word, near.getSpelling()));
    }
    return chosen;
  }
}
