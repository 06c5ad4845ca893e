package io.vecraft.coordinator.query;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.QueryWords;
import io.vecraft.index.text.TermGroup;
import io.vecraft.index.text.Thesaurus;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Synonyms;
import io.vecraft.proto.query.TextSource;
import io.vecraft.proto.storage.TextQuery;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The words of a {@code text} node with their synonyms, completions and corrections. */
final class Wording {
  /** By the identity of the message, which lives as long as its definition does. */
  private static final LoadingCache<Synonyms, Thesaurus> DEFINED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(64)
          .build(Wording::thesaurus);

  private final String words;
  private final boolean prefix;
  private final Thesaurus thesaurus;
  private final Map<Analysis, QueryWords> analysed = new HashMap<>();
  private final Map<QueryWords.Plain, String> corrections = new LinkedHashMap<>();

  Wording(String words, TextSource source, CollectionDefinition collection) {
    this.words = words;
    this.prefix = source.getPrefix();
    if (source.hasSynonyms()) {
      this.thesaurus = thesaurus(source.getSynonyms());
    } else {
      this.thesaurus =
          collection.hasSynonyms() ? DEFINED.get(collection.getSynonyms()) : Thesaurus.EMPTY;
    }
  }

  private static Thesaurus thesaurus(Synonyms synonyms) {
    return new Thesaurus(
        synonyms.getRulesList().stream().map(Synonyms.Rule::getWordsList).toList());
  }

  QueryWords in(Analysis analysis) {
    return analysed.computeIfAbsent(
        analysis,
        _ -> {
          var own = new QueryWords(analysis, words, thesaurus, prefix);
          corrections.forEach(own::correct);
          return own;
        });
  }

  void correct(QueryWords.Plain word, String spelling) {
    corrections.put(word, spelling);
    analysed.values().forEach(own -> own.correct(word, spelling));
  }

  Map<QueryWords.Plain, String> corrections() {
    return corrections;
  }

  static TextQuery.Group message(TermGroup group) {
    var message = TextQuery.Group.newBuilder().setPrefix(group.prefix());
    group.members().forEach(terms -> message.addMembersBuilder().addAllTerms(terms));
    return message.setStart(group.start()).setEnd(group.end()).build();
  }
}
