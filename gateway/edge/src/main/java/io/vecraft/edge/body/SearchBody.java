package io.vecraft.edge.body;

import static io.vecraft.coordinator.VectorChecks.MULTI_ROWS_MAX;
import static io.vecraft.edge.body.Types.BOOL;
import static io.vecraft.edge.body.Types.COLLECTION;
import static io.vecraft.edge.body.Types.FILTER;
import static io.vecraft.edge.body.Types.INCLUDE;
import static io.vecraft.edge.body.Types.VECTOR;
import static io.vecraft.edge.body.Types.number;
import static io.vecraft.edge.body.Types.upTo;

import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.SearchParams;
import java.util.List;

/** The body of a search. The hot path: the vector goes from the body into the query directly. */
public final class SearchBody {
  /** A text that may be blank, as that of an empty search box is. */
  private static final Type<String> WORDS =
      Type.ofText(
          Schemas.of("type", "string", "maxLength", Limit.TEXT_BYTES),
          (text, checks, path) -> text.isBlank() ? "" : checks.text(text, path));

  public static final Table<SearchParams> TABLE =
      new Table<SearchParams>("SearchRequest")
          .about("At least one of vector and text; both need a collection with text fields")
          .rule("anyOf", "[{\"required\": [\"vector\"]}, {\"required\": [\"text\"]}]")
          .example(
              """
              {"vector": [0.1, 0.2, 0.3, 0.4], "k": 10, "consistency_level": "bounded",
               "max_staleness_ms": 500, "filters": {"category": "documents"}}
              """)
          .custom(
              "vector",
              Shapes.anyForm(
                  VECTOR.schema(),
                  Schemas.ref("SparseVector"),
                  Schemas.list(VECTOR.schema(), MULTI_ROWS_MAX)),
              SearchBody::vector,
              "The query; a sparse one or a multivector needs using")
          .field("k", upTo(Limit.K).orElse(Checks.DEFAULT_K), SearchParams::k, "Number of results")
          .take(
              ReadFields.TABLE,
              p -> p.read,
              "consistency_level",
              "max_staleness_ms",
              "min_required_offset")
          .field("filters", FILTER, SearchParams::filter, "Only records that match are found")
          .field(
              "collection",
              COLLECTION,
              SearchParams::collection,
              "Where to search; when absent, the collection of the path, or else default")
          .field(
              "text",
              WORDS,
              SearchParams::text,
              "The query, for the collection's text fields and its embedding")
          .take(ReadFields.TABLE, p -> p.read, "as_of")
          .field(
              "exact",
              BOOL,
              (p, v) -> p.nearest().setExact(v),
              "Compares all vectors. Without it the search may miss some of the nearest.")
          .field(
              "ef",
              upTo(Limit.EF),
              (p, v) -> p.nearest().setEf(v),
              "Candidates that the search keeps: more find more of the nearest and take longer."
                  + " Without it the search goes as far as the query needs.")
          .field(
              "include",
              INCLUDE.documentedDefault(List.of("metadata")),
              SearchParams::include,
              "What each result carries")
          .field(
              "score_threshold",
              number("threshold"),
              SearchParams::scoreThreshold,
              "The vector finds no records with a lower score")
          .take(ReadFields.TABLE, p -> p.read)
          .field(
              "mode",
              Types.choice("text", "vector", "hybrid"),
              SearchParams::mode,
              "What to rank by; when absent, all that the request and the collection have")
          .field(
              "using",
              Types.STRING,
              (p, v) -> p.nearest().setUsing(v),
              "The name of the vector to compare with; when absent, the default one")
          .field(
              "text_weight",
              Types.fraction().documentedDefault(SearchParams.TEXT_WEIGHT_DEFAULT),
              SearchParams::textWeight,
              "Of a hybrid search: the share of the words in the score; the vector has the rest")
          .field(
              "match",
              Types.choice("any", "all").documentedDefault("any"),
              (p, v) -> p.matchAll(v.equals("all")),
              "Which of the words a record must have to be found by them")
          .field("boost", BoostFields.LIST, (p, v) -> p.boost(v), "Prefers records by their fields")
          .field(
              "typos",
              BOOL,
              SearchParams::typos,
              "Also searches for corrections of missing or rare words; when absent, true in a search"
                  + " by words alone whose fields have spellings")
          .field("prefix", BOOL, SearchParams::prefix, "The last word may be incomplete")
          .field(
              "synonyms",
              SynonymRules.TYPE,
              SearchParams::synonyms,
              "Replaces the synonyms of the collection")
          .field(
              "candidates",
              Types.whole(1, QueryLimits.CANDIDATES_MAX),
              SearchParams::candidates,
              "How many records each source passes on; without it 100, or k if that is larger")
          .field(
              "by_passage",
              BOOL,
              SearchParams::byPassage,
              "Each result is one passage, and its metadata lacks the whole text. k, offset and"
                  + " score_threshold then apply to passages")
          .field(
              "passage_cutoff",
              Types.fraction(),
              SearchParams::passageCutoff,
              "With by_passage: leaves out passages with a lower score, unless they have all words"
                  + " of the text")
          .take(ReadFields.STANDBY, p -> p.read)
          .take(PageFields.TABLE, SearchParams::page);

  private final Bodies bodies;

  public SearchBody(Bodies bodies) {
    this.bodies = bodies;
  }

  private static void vector(JsonIn in, Bodies bodies, SearchParams params) {
    if (in.isObject() || in.isArrayOfRows()) {
      params.sparseOrMulti(VectorValues.ONE.json().read(in, bodies));
    } else {
      params.vector(bodies.vector(in));
    }
  }

  public SearchParams read(byte[] body) {
    return bodies.read(body, TABLE, new SearchParams());
  }
}
