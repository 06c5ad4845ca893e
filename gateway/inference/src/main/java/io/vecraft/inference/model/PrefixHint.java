package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The prefixes that a model probably needs. The server only advises them, because the caller may
 * add them to the texts.
 *
 * @param document empty if documents need none
 */
public record PrefixHint(String query, String document) {
  private static final PrefixHint E5 = new PrefixHint("query: ", "passage: ");
  private static final PrefixHint E5_INSTRUCT =
      new PrefixHint(
          "Instruct: Given a web search query, retrieve relevant passages that answer the query\nQuery: ",
          "");
  private static final PrefixHint NOMIC = new PrefixHint("search_query: ", "search_document: ");
  private static final PrefixHint BGE =
      new PrefixHint("Represent this sentence for searching relevant passages: ", "");

  /** Families that name their prefixes only in their documentation, by the last part of a name. */
  private static final List<Map.Entry<Pattern, PrefixHint>> FAMILIES =
      List.of(
          Map.entry(Pattern.compile("(?i)(^|[^a-z0-9])e5[-_](small|base|large)(?!.*instruct)"), E5),
          Map.entry(Pattern.compile("(?i)(^|[^a-z0-9])e5[-_].*instruct"), E5_INSTRUCT),
          Map.entry(Pattern.compile("(?i)nomic-embed-text|modernbert-embed"), NOMIC),
          Map.entry(Pattern.compile("(?i)bge-(small|base|large)-en(?!-v1\\.5)"), BGE));

  /** Those of a known family, by a model's name or folder. */
  public static Optional<PrefixHint> ofName(String model) {
    return ofFamily(List.of(model), "");
  }

  /** By the names of a model and of its original, or by the examples of its model card. */
  static Optional<PrefixHint> ofFamily(List<String> names, String card) {
    Stream<PrefixHint> named =
        FAMILIES.stream()
            .filter(family ->
                names.stream()
                    .map(name -> name.replaceAll("/(snapshots|vecraft)/[^/]*$|/+$", ""))
                    .map(name -> name.substring(name.lastIndexOf('/') + 1))
                    .anyMatch(family.getKey().asPredicate()))
            .map(Map.Entry::getValue);
    Stream<PrefixHint> shown =
        Stream.of(E5, NOMIC)
            .filter(hint -> isQuoted(hint.query, card) && isQuoted(hint.document, card));
    return Stream.concat(named, shown).findFirst();
  }

  private static boolean isQuoted(String prefix, String card) {
    return card.contains("\"" + prefix) || card.contains("'" + prefix);
  }

  /** By prompts whose names sentence-transformers does not choose, such as {@code s2p_query}. */
  static Optional<PrefixHint> ofPrompts(JsonNode prompts) {
    return prompt(prompts, "(?i).*query.*")
        .map(query -> new PrefixHint(query, prompt(prompts, "(?i).*(doc|passage).*").orElse("")));
  }

  private static Optional<String> prompt(JsonNode prompts, String name) {
    return prompts
        .propertyStream()
        .filter(prompt -> prompt.getKey().matches(name))
        .map(prompt -> prompt.getValue().asText(""))
        .filter(text -> !text.isEmpty())
        .findFirst();
  }
}
