package io.vecraft.coordinator.query;

import static io.vecraft.coordinator.query.QueryLimits.TERMS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.WORDS_LENGTH_MAX;

import com.google.common.net.PercentEscaper;
import io.vecraft.common.error.Warning;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.QueryWords;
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
  /** A longer text is pasted rather than typed, and its records rarely score alike. */
  private static final int TYPED_LENGTH_MAX = 256;

  private final String words;
  private final boolean matchAll;
  private final Place text;
  private final TreeState tree;
  private final Wording wording;

  /** They have a fixed order, because a sum of floats depends on it. */
  private final SortedMap<String, TextField> fields;

  private TextQuery query;
  private boolean mayHaveTypos;
  private Optional<TextStatistics> statistics = Optional.empty();

  /** Checks and analyses the node at that place. */
  TextSearch(TextSource source, CollectionDefinition collection, Place node, TreeState tree) {
    this.text = node.at("text");
    this.words = words(source, text, tree);
    this.matchAll = source.getMatchAll();
    this.tree = tree;
    this.fields = fields(source, collection, node);
    this.wording = new Wording(words, source, collection);
    this.mayHaveTypos = source.getTypos() || source.getTyposIfPossible();
    for (Map.Entry<String, TextField> field : fields.entrySet()) {
      if (!field.getValue().getSpellings()) {
        refuseWithoutSpellings(source, field.getKey(), collection, node);
        mayHaveTypos = false;
      }
    }
    this.query = analysed();
  }

  private static void refuseWithoutSpellings(
      TextSource source, String field, CollectionDefinition collection, Place node) {
    if (source.getTypos() || source.getPrefix()) {
      throw node.at(source.getTypos() ? "typos" : "prefix")
          .invalid(
              ("the text field %s has no spellings; add them with PATCH %s and the body"
                      + " {\"text_fields\": {\"%s\": {\"spellings\": true}}}, which rebuilds the text index")
                  .formatted(field, path(collection), field));
    }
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

  private TextQuery analysed() {
    String typed = words.strip();
    var built = TextQuery.newBuilder();
    var terms = new HashMap<Analysis, List<String>>();
    fields.forEach((name, definition) -> {
      Analysis analysis = analysis(definition);
      TextQuery.Field.Builder field =
          built.addFieldsBuilder().setField(name).setDefinition(definition);
      field.addAllTerms(terms.computeIfAbsent(analysis, this::terms));
      wording.in(analysis).groups().forEach(group -> field.addGroups(Wording.message(group)));
      if (definition.getSpellings() && typed.length() <= TYPED_LENGTH_MAX) {
        built.setTyped(typed);
      }
    });
    if (matchAll) {
      built.setAllOf(words);
      wording.corrections().forEach((word, other) -> built.putCorrections(word.start(), other));
    }
    return built.build();
  }

  private List<String> terms(Analysis analysis) {
    QueryWords own = wording.in(analysis);
    if (own.leavesOutSynonyms()) {
      tree.warn(
          Warning.TERMS_LEFT_OUT,
          text,
          "only the first %d words with synonyms are searched with them; shorten the text"
              .formatted(QueryWords.SYNONYMS_MAX));
    }
    RankingTerms ranking = own.terms(TERMS_MAX);
    if (ranking.leftOut() > 0) {
      if (matchAll) {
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
    if (collection.getTextFieldsCount() == 0) {
      throw node.at("text")
          .invalid(
              ("collection %s has no text fields; add them with PATCH %s and a body such"
                      + " as {\"text_fields\": {\"text\": {}}}, which indexes the stored records")
                  .formatted(collection.getName(), path(collection)));
    }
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

  Wording wording() {
    return wording;
  }

  /** It has the corrections after {@link #correct} or the first {@link #ask}. */
  TextQuery query() {
    return query;
  }

  @Override
  public Fusion.Extent extent() {
    boolean exact =
        query.hasAllOf()
            || query.getFieldsList().stream()
                .allMatch(field -> analysis(field.getDefinition()).ranksByOneWord(words));
    // A correction is a guess, and must not lift its few records as an exact word does.
    return exact && wording.corrections().isEmpty() ? Fusion.Extent.ALL_EXACT : Fusion.Extent.ALL;
  }

  @Override
  public void ask(int limit, Optional<FilterNode> filter, Consumer<List<TaskResult>> then) {
    Rounds rounds = tree.rounds();
    Runnable again = () -> ask(limit, filter, then);
    if (statistics.isEmpty() && !rounds.hasOneShard()) {
      count(again);
      return;
    }
    // Most queries have no typo, so one shard searches at once, and again only after a correction.
    var task =
        TextTask.newBuilder().setQuery(query).setLimit(limit).setReportsStatistics(mayHaveTypos);
    statistics.ifPresent(task::setStatistics);
    filter.ifPresent(task::setFilter);
    tree.rank(
        rounds.forAll(ShardTask.newBuilder().setText(task)),
        results ->
            decideTypos(
                results.getFirst().getRanked().getTextStatistics(),
                again,
                () -> then.accept(results)));
  }

  /** Decides on typos ahead of the search, for tasks that take the {@link #query}. */
  void correct(Runnable then) {
    if (mayHaveTypos) {
      count(then);
    } else {
      then.run();
    }
  }

  private void count(Runnable then) {
    tree.rounds()
        .askAll(
            ShardTask.newBuilder().setTextStatistics(query),
            results -> {
              statistics = Optional.of(sum(results));
              decideTypos(statistics.get(), then, then);
            });
  }

  private void decideTypos(TextStatistics counted, Runnable ifCorrected, Runnable otherwise) {
    if (!mayHaveTypos) {
      otherwise.run();
      return;
    }
    mayHaveTypos = false;
    new Typos(wording, query, counted)
        .find(
            tree.rounds(),
            corrections -> {
              if (corrections.isEmpty()) {
                otherwise.run();
                return;
              }
              corrections.forEach(wording::correct);
              corrections.forEach((word, spelling) -> tree.corrected(word.typed(), spelling));
              query = analysed();
              statistics = Optional.empty();
              ifCorrected.run();
            });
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
