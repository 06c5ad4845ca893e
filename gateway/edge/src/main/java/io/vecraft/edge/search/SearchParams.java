package io.vecraft.edge.search;

import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Synonyms;
import io.vecraft.proto.query.Boost;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import java.util.Optional;

/** A search as a client asks for it. For one thread. */
public final class SearchParams {
  public static final double TEXT_WEIGHT_DEFAULT = 0.5;

  /** How to read. */
  public final ReadParams read = new ReadParams();

  private boolean named;
  public String collection = Checks.DEFAULT_COLLECTION;
  Optional<float[]> vector = Optional.empty();
  Optional<String> text = Optional.empty();
  Optional<Filter> filter = Optional.empty();
  Optional<NamedVector> sparseOrMulti = Optional.empty();

  /** The vector of the text, if an evaluation has made it beforehand. */
  Optional<float[]> embedded = Optional.empty();

  boolean uncached;
  public String mode = "";
  int k = Checks.DEFAULT_K;
  Optional<Float> scoreThreshold = Optional.empty();
  Optional<Float> passageCutoff = Optional.empty();
  Optional<Float> textWeight = Optional.empty();
  boolean matchAll;
  Optional<Boolean> typos = Optional.empty();
  boolean prefix;
  Optional<Synonyms> synonyms = Optional.empty();

  /** Whether typos are corrected unless the client says otherwise; it follows from the sources. */
  boolean typosByDefault;

  /** Whether the client has named an option of the page, with any value. */
  boolean paged;

  int candidates;
  private Boost boost = Boost.getDefaultInstance();
  private Include include = Include.METADATA;
  private final NearestSource.Builder nearest = NearestSource.newBuilder();
  private final QueryTree.Builder page = QueryTree.newBuilder();

  /** The collection asked for, else the default one. */
  public String collection() {
    return collection;
  }

  /** Whether the client has named a collection. */
  public boolean names() {
    return named;
  }

  /** What hits carry. */
  public Include include() {
    return include;
  }

  /** The options of the search by vector, which reach the query processor as they are set here. */
  public NearestSource.Builder nearest() {
    return nearest;
  }

  /** The options of the page, likewise. */
  public QueryTree.Builder page() {
    paged = true;
    return page;
  }

  /** What the client has set in {@link #page}. */
  QueryTree pageOptions() {
    return page.build();
  }

  /** Whether the vector that it has, or gets from its text, is for the default one. */
  boolean usesDefaultVector() {
    return sparseOrMulti.isEmpty() && nearest.getUsing().isEmpty();
  }

  boolean hasBlankText() {
    return text.isPresent() && text.get().isBlank();
  }

  /** The most hits of one query. */
  long hits() {
    return BatchLimits.hits(k, page);
  }

  public void mode(String name) {
    mode = name;
  }

  public void textWeight(float share) {
    textWeight = Optional.of(share);
  }

  public void matchAll(boolean all) {
    matchAll = all;
  }

  public void typos(boolean corrected) {
    typos = Optional.of(corrected);
  }

  public void byPassage(boolean wanted) {
    if (wanted) {
      page().getByPassageBuilder();
    }
  }

  public void prefix(boolean incomplete) {
    prefix = incomplete;
  }

  public void synonyms(Synonyms rules) {
    synonyms = Optional.of(rules);
  }

  /** The node that boosts the hits, without its source. */
  public Boost boost() {
    return boost;
  }

  public void boost(Boost node) {
    boost = node;
  }

  boolean isBoosted() {
    return boost.getFactorsCount() > 0;
  }

  public void candidates(int count) {
    candidates = count;
  }

  public void k(int count) {
    k = count;
  }

  public void passageCutoff(float score) {
    passageCutoff = Optional.of(score);
  }

  public void scoreThreshold(float score) {
    scoreThreshold = Optional.of(score);
  }

  public void sparseOrMulti(NamedVector value) {
    sparseOrMulti = Optional.of(value);
  }

  public SearchParams collection(String name) {
    collection = name;
    named = true;
    return this;
  }

  public SearchParams vector(float[] values) {
    vector = Optional.of(values);
    return this;
  }

  public SearchParams text(String value) {
    text = Optional.of(value);
    return this;
  }

  public SearchParams filter(Filter value) {
    filter = Optional.of(value);
    return this;
  }

  public SearchParams include(Include value) {
    include = value;
    return this;
  }

  /**
   * The definition for a search with a text. Another gateway may have added text fields a moment
   * ago, so the journal is asked before their absence refuses a search or narrows a strong one.
   */
  CollectionDefinition definition(TextEmbedder texts, boolean hasVector) {
    CollectionDefinition known = texts.definition(collection);
    boolean byEmbedding = mode.isEmpty() && !hasVector && !known.getEmbeddingJson().isEmpty();
    CollectionDefinition found =
        known.getTextFieldsCount() > 0 || (byEmbedding && !read.isStrong())
            ? known
            : texts.newestDefinition(collection);
    return read.embeddingOrNot(found);
  }
}
