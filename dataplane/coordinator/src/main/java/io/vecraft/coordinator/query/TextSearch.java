package io.vecraft.coordinator.query;

import static io.vecraft.coordinator.query.QueryLimits.TERMS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.WORDS_LENGTH_MAX;

import com.google.common.net.PercentEscaper;
import io.vecraft.coordinator.Warning;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.RankingTerms;
import io.vecraft.index.text.Words;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.query.TextSource;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.proto.storage.TextStatistics;
import io.vecraft.proto.storage.TextTask;
import io.vecraft.storage.read.OlderProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The search of a {@code text} node: BM25 with the statistics of all shards. */
final class TextSearch implements Source.Search {
  private final String words;
  private final TextQuery query;
  private final TreeState tree;
  private Optional<TextStatistics> statistics = Optional.empty();

  /** Checks and analyses the node at that place. */
  TextSearch(TextSource source, CollectionDefinition collection, Place node, TreeState tree) {
    this.words = words(source, node.at("text"), tree);
    this.query = query(source, words, collection, node, tree);
    this.tree = tree;
  }

  /** Of too long a text its two ends, unless all words are required. */
  private static String words(TextSource source, Place text, TreeState tree) {
    String words = source.getWords();
    if (words.length() <= WORDS_LENGTH_MAX) {
      return words;
    }
    if (source.getMatchAll()) {
      text.atMost(words.length(), WORDS_LENGTH_MAX, "the length of the words that must all match");
    }
    tree.warn(
        Warning.TERMS_LEFT_OUT,
        text,
        "the words have %d characters, and the first and last %d are searched; shorten them"
            .formatted(words.length(), WORDS_LENGTH_MAX / 2));
    return words.substring(0, WORDS_LENGTH_MAX / 2)
        + " "
        + words.substring(words.length() - WORDS_LENGTH_MAX / 2);
  }

  private static TextQuery query(
      TextSource source,
      String words,
      CollectionDefinition collection,
      Place node,
      TreeState tree) {
    Place text = node.at("text");
    if (collection.getTextFieldsCount() == 0) {
      throw text.invalid(
          ("collection %s has no text fields; add them with PATCH %s and a body such"
                  + " as {\"text_fields\": {\"text\": {}}}, which indexes the stored records")
              .formatted(collection.getName(), path(collection)));
    }
    var query = TextQuery.newBuilder();
    var terms = new HashMap<Analysis, List<String>>();
    // Fields have a fixed order, because a sum of floats depends on it.
    for (Map.Entry<String, TextField> field : fields(source, collection, node).entrySet()) {
      List<String> own =
          terms.computeIfAbsent(
              analysis(field.getValue()), by -> terms(by, words, source.getMatchAll(), text, tree));
      query
          .addFieldsBuilder()
          .setField(field.getKey())
          .setDefinition(field.getValue())
          .addAllTerms(own);
    }
    if (source.getMatchAll()) {
      query.setAllOf(words);
    }
    return query.build();
  }

  private static List<String> terms(
      Analysis analysis, String words, boolean all, Place text, TreeState tree) {
    RankingTerms ranking = analysis.rankingTerms(words, TERMS_MAX);
    if (ranking.leftOut() > 0) {
      if (all) {
        // Leaving out a required word would match records that lack it.
        int required = analysis.words(words, Words.Match.ALL).size();
        text.atMost(required, TERMS_MAX, "the number of different words that must all match");
      }
      tree.warn(
          Warning.TERMS_LEFT_OUT,
          text,
          "the words have %d different terms, of which %d rank the records; shorten them"
              .formatted(TERMS_MAX + ranking.leftOut(), TERMS_MAX));
    }
    return ranking.terms();
  }

  private static SortedMap<String, TextField> fields(
      TextSource source, CollectionDefinition collection, Place node) {
    var all = new TreeMap<>(collection.getTextFieldsMap());
    if (source.getFieldsCount() == 0) {
      return all;
    }
    var chosen = new TreeMap<String, TextField>();
    for (Map.Entry<String, Float> wanted : source.getFieldsMap().entrySet()) {
      Place place = node.at("fields").at(wanted.getKey());
      TextField field = all.get(wanted.getKey());
      if (field == null) {
        throw place.invalid(
            "%s is no text field of collection %s; use one of %s, or add it with PATCH %s"
                .formatted(wanted.getKey(), collection.getName(), all.keySet(), path(collection)));
      }
      float weight = wanted.getValue();
      NodeReader.checkWeight(weight, place);
      chosen.put(
          wanted.getKey(), weight == 0 ? field : field.toBuilder().setWeight(weight).build());
    }
    return chosen;
  }

  /** Encoded so that a shell takes it as one word too. */
  private static String path(CollectionDefinition collection) {
    return "/v1/collections/" + new PercentEscaper("-_", false).escape(collection.getName());
  }

  /** The analysis of a field; one that only a later release knows is refused. */
  static Analysis analysis(TextField field) {
    try {
      return Analysis.of(field.getLanguage(), field.getRevision());
    } catch (IllegalArgumentException e) {
      throw OlderProcess.doesNotKnow(
          "a query processor",
          "revision %d of the analysis \"%s\"".formatted(field.getRevision(), field.getLanguage()));
    }
  }

  String words() {
    return words;
  }

  TextQuery query() {
    return query;
  }

  @Override
  public Fusion.Extent extent() {
    boolean exact =
        query.hasAllOf()
            || query.getFieldsList().stream()
                .allMatch(field -> analysis(field.getDefinition()).ranksByOneWord(words));
    return exact ? Fusion.Extent.ALL_EXACT : Fusion.Extent.ALL;
  }

  @Override
  public void ask(int limit, Optional<FilterNode> filter, Consumer<List<TaskResult>> then) {
    Rounds rounds = tree.rounds();
    if (statistics.isEmpty() && !rounds.hasOneShard()) {
      rounds.askAll(
          ShardTask.newBuilder().setTextStatistics(query),
          results -> {
            statistics = Optional.of(sum(results));
            ask(limit, filter, then);
          });
      return;
    }
    var task = TextTask.newBuilder().setQuery(query).setLimit(limit);
    statistics.ifPresent(task::setStatistics);
    filter.ifPresent(task::setFilter);
    tree.rank(rounds.forAll(ShardTask.newBuilder().setText(task)), then);
  }

  private static TextStatistics sum(List<TaskResult> shards) {
    TextStatistics.Builder sum = shards.getFirst().getTextStatistics().toBuilder();
    for (TaskResult shard : shards.subList(1, shards.size())) {
      for (int f = 0; f < sum.getFieldsCount(); f++) {
        TextStatistics.Field own = shard.getTextStatistics().getFields(f);
        TextStatistics.Field.Builder field = sum.getFieldsBuilder(f);
        field.setDocuments(field.getDocuments() + own.getDocuments());
        field.setTokens(field.getTokens() + own.getTokens());
        for (int t = 0; t < own.getDocumentFrequenciesCount(); t++) {
          field.setDocumentFrequencies(
              t, field.getDocumentFrequencies(t) + own.getDocumentFrequencies(t));
        }
      }
    }
    return sum.build();
  }
}
