package io.vecraft.edge.read;

import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.Token;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.TextField;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Shows the terms of a text, for REST and gRPC alike. Safe for concurrent use. */
public final class Analyses {
  private final Reads reads;

  public Analyses(Reads reads) {
    this.reads = reads;
  }

  /**
   * What an analysis makes of a text.
   *
   * @param tokens what the index would hold; their offsets count code points
   * @param queryTerms what a query with this text would rank by
   */
  public record Terms(String language, List<Token> tokens, List<String> queryTerms) {}

  /** Analyses as a text field or a language does; without either, as all text fields do. */
  public Terms analyze(
      Call call,
      String collection,
      String text,
      Optional<String> field,
      Optional<String> language) {
    CollectionDefinition definition = reads.describe(call, collection).state().getDefinition();
    Analysis analysis =
        language.isPresent()
            ? analysis(language.get(), TextFields.revision(definition), "language")
            : ofField(definition, field);
    int[] codePoints = codePointsBefore(text);
    return new Terms(
        analysis.language(),
        analysis.tokens(text).stream()
            .map(t -> new Token(t.term(), t.position(), codePoints[t.start()], codePoints[t.end()]))
            .toList(),
        analysis.rankingTerms(text));
  }

  private static Analysis ofField(CollectionDefinition collection, Optional<String> field) {
    String known = String.join(", ", new TreeSet<>(collection.getTextFieldsMap().keySet()));
    if (field.isPresent()) {
      TextField found = collection.getTextFieldsMap().get(field.get());
      if (found == null) {
        throw Checks.invalid(
            "%s is no text field of collection %s, which has %s"
                .formatted(field.get(), collection.getName(), known.isEmpty() ? "none" : known),
            "field");
      }
      return analysis(found);
    }
    List<Analysis> all =
        collection.getTextFieldsMap().values().stream().map(Analyses::analysis).distinct().toList();
    if (all.size() > 1) {
      throw Checks.invalid("the text fields differ in language; name one of " + known, "field");
    }
    return all.isEmpty() ? analysis("", TextFields.revision(collection), "field") : all.getFirst();
  }

  private static Analysis analysis(TextField field) {
    return analysis(field.getLanguage(), field.getRevision(), "field");
  }

  private static Analysis analysis(String language, int revision, String field) {
    try {
      return Analysis.of(language, revision);
    } catch (IllegalArgumentException e) {
      throw Checks.invalid(String.valueOf(e.getMessage()), field);
    }
  }

  /** For each offset in UTF-16 units, the same offset in code points. */
  private static int[] codePointsBefore(String text) {
    int[] before = new int[text.length() + 1];
    for (int i = 0; i < text.length(); i++) {
      before[i + 1] = before[i] + (Character.isLowSurrogate(text.charAt(i)) ? 0 : 1);
    }
    return before;
  }
}
