package io.vecraft.edge.search;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.query.NearestSource;
import java.util.function.Supplier;

/** What a search ranks by. */
enum SearchSources {
  VECTOR("vector"),
  TEXT("text"),
  /** Words rank, and each hit has its distance to the vector of the text. */
  TEXT_WITH_DISTANCE("text"),
  HYBRID("hybrid");

  private final String mode;

  SearchSources(String mode) {
    this.mode = mode;
  }

  /** Its name in requests and answers. */
  String mode() {
    return mode;
  }

  /**
   * The sources that the mode names, or else all that the request and the collection have.
   *
   * @param definition is not asked for unless the search has a text
   * @param textField the field of the request that has the text, or would have it
   */
  static SearchSources of(
      SearchParams search,
      boolean hasText,
      boolean hasVector,
      Supplier<CollectionDefinition> definition,
      String textField) {
    if (search.passageCutoff.isPresent()
        && (search.scoreThreshold.isPresent() || !search.pageOptions().hasByPassage())) {
      throw Checks.invalid("it needs by_passage, and excludes score_threshold", "passage_cutoff");
    }
    Supplier<CollectionDefinition> once = Suppliers.memoize(definition::get);
    SearchSources sources = chosen(search, hasText, hasVector, once, textField);
    // An empty search box has no words, whatever the collection and the mode have.
    if (search.textWeight.filter(share -> share != SearchParams.TEXT_WEIGHT_DEFAULT).isPresent()
        && sources != HYBRID
        && !search.hasBlankText()) {
      throw Checks.invalid(
          "it weighs the words against the vector, and this search has only "
              + (sources == TEXT ? "words" : "a vector"),
          "text_weight");
    }
    if (search.matchAll && sources == VECTOR) {
      throw Checks.invalid(
          "it refers to the words, and this search has only a vector; a filter has $text for them",
          "match");
    }
    if (sources == VECTOR) {
      refuseWithoutWords(search.typos.orElse(false), "typos");
      refuseWithoutWords(search.prefix, "prefix");
      refuseWithoutWords(
          search.synonyms.filter(s -> s.getRulesCount() > 0).isPresent(), "synonyms");
    }
    // A right word that no record has gets corrected too, and a fusion would rank that guess first.
    // So a hybrid search corrects only in a folder of documents, whose queries people type.
    search.typosByDefault =
        (sources == TEXT
                || sources == TEXT_WITH_DISTANCE
                || (sources == HYBRID && once.get().containsTextFields(TextFields.FILE_NAMES)))
            && once.get().getTextFieldsMap().values().stream().allMatch(TextField::getSpellings);
    return sources;
  }

  private static void refuseWithoutWords(boolean given, String option) {
    if (given) {
      throw Checks.invalid("it refers to the words, and this search has only a vector", option);
    }
  }

  private static SearchSources chosen(
      SearchParams search,
      boolean hasText,
      boolean hasVector,
      Supplier<CollectionDefinition> definition,
      String textField) {
    if (search.mode.equals(VECTOR.mode) || (search.mode.isEmpty() && !hasText)) {
      return VECTOR;
    }
    if (!hasText) {
      throw Checks.invalid("the mode " + search.mode + " needs a text", textField);
    }
    CollectionDefinition collection = definition.get();
    if (collection.getTextFieldsCount() == 0) {
      if (search.mode.isEmpty() && !hasVector) {
        return VECTOR;
      }
      throw Checks.invalid(
          "collection %s has no text fields, so %s; add text_fields to its definition"
              .formatted(
                  search.collection,
                  search.mode.isEmpty()
                      ? "vector and text exclude each other"
                      : "the mode " + search.mode + " has no words to search"),
          search.mode.isEmpty() ? textField : "mode");
    }
    if (!hasVector && search.hasBlankText()) {
      // It has no embedding either, and so matches nothing.
      return TEXT;
    }
    if (!hasVector && ranksByWords(search, collection)) {
      boolean aboutVector =
          search.scoreThreshold.isPresent() || search.nearest().build().getSerializedSize() > 0;
      // An import of texts once made a collection without text fields, and programs rely on that.
      return aboutVector ? VECTOR : TEXT_WITH_DISTANCE;
    }
    boolean vectorKnown = hasVector || !collection.getEmbeddingJson().isEmpty();
    if (search.mode.equals(HYBRID.mode) || (search.mode.isEmpty() && vectorKnown)) {
      return HYBRID;
    }
    if (search.scoreThreshold.isPresent()) {
      throw Checks.invalid(
          "it refers to the vector, and this search has only words; a query has min_score for them",
          "score_threshold");
    }
    if (!search.nearest().getUsing().isEmpty()) {
      throw Checks.invalid("it names a vector, and this search has only words", "using");
    }
    NearestSource options = search.nearest().build();
    if (options.getSerializedSize() > 0) {
      throw Checks.invalid(
          "it refers to the vector, and this search has only words",
          Iterables.getLast(options.getAllFields().keySet()).getName());
    }
    return TEXT;
  }

  private static boolean ranksByWords(SearchParams search, CollectionDefinition collection) {
    return search.mode.isEmpty()
        && search.textWeight.isEmpty()
        && !collection.getEmbeddingJson().isEmpty()
        && collection
            .getAnnotationsOrDefault(TextFields.SEARCH_MODE, "")
            .equals(TextFields.BY_WORDS);
  }
}
