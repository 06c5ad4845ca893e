package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of a search that forgive how its words are written. */
final class WordOptions {
  static final String SYNONYMS =
      "Words or phrases that find each other, as JSON: [[\"tv\",\"television\"]]; [] for none.";

  @Option(
      names = "--typos",
      arity = "1",
      paramLabel = "true|false",
      description = "Correct typos. Default: true in a search by words alone.")
  Optional<Boolean> typos = Optional.empty();

  @Option(names = "--prefix", description = "The last word may be incomplete.")
  boolean prefix;

  @Option(
      names = "--synonyms",
      paramLabel = "JSON",
      description = SYNONYMS + " Default: those of the collection.")
  Optional<String> synonyms = Optional.empty();

  /** The value of {@code --synonyms}; the server checks the rules. */
  static JsonNode synonyms(String text) {
    if (!text.strip().startsWith("[")) {
      throw new UsageException("--synonyms needs a JSON list such as [[\"tv\",\"television\"]]");
    }
    return SearchCommand.json(text, "--synonyms");
  }

  void addTo(ObjectNode body) {
    typos.ifPresent(corrected -> body.put("typos", corrected));
    if (prefix) {
      body.put("prefix", true);
    }
    synonyms.ifPresent(text -> body.set("synonyms", synonyms(text)));
  }

  void refuseWithTree() {
    if (typos.isPresent() || prefix || synonyms.isPresent()) {
      throw new UsageException(
          "--query excludes --typos, --prefix and --synonyms; a text node of the tree has these");
    }
  }
}
