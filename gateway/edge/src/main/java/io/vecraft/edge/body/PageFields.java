package io.vecraft.edge.body;

import static io.vecraft.coordinator.query.QueryLimits.CANDIDATES_MAX;
import static io.vecraft.coordinator.query.QueryLimits.FACETS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.FACET_VALUES_MAX;
import static io.vecraft.coordinator.query.QueryLimits.FIELDS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.GROUP_SIZE_MAX;
import static io.vecraft.coordinator.query.QueryLimits.PASSAGES_MAX;
import static io.vecraft.coordinator.query.QueryLimits.PASSAGE_LENGTH_MAX;
import static io.vecraft.coordinator.query.QueryLimits.SORT_KEYS_MAX;
import static io.vecraft.edge.body.Schemas.ref;
import static io.vecraft.edge.body.Shapes.anyForm;
import static io.vecraft.edge.body.Types.choice;
import static io.vecraft.edge.body.Types.whole;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterTime;
import io.vecraft.index.filter.JsonNumbers;
import io.vecraft.proto.query.FacetRequest;
import io.vecraft.proto.query.GroupBy;
import io.vecraft.proto.query.Highlight;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The fields that shape a page of results; searches and queries share them. */
public final class PageFields {
  private static final int PATH_CHARS = 512;

  /** A path in the metadata, in its text form. */
  static final Type<String> PATH =
      Type.ofText(Schemas.text(PATH_CHARS), (text, checks, at) -> path(text, at));

  /** The same where it may lead through arrays. */
  static final Type<String> WITH_STEPS =
      Type.ofText(Schemas.text(PATH_CHARS), (text, checks, at) -> withSteps(text, at));

  private static final Type<List<String>> PATHS = Shapes.list(PATH, FIELDS_MAX, "fields");

  private static final Table<FacetRequest.Builder> FACET =
      new Table<FacetRequest.Builder>("Facet")
          .field(
              "limit",
              whole(1, FACET_VALUES_MAX).orElse(QueryLimits.FACET_VALUES_DEFAULT),
              FacetRequest.Builder::setLimit,
              "The most frequent values that are listed")
          .field(
              "scope",
              choice("matches", "filter").documentedDefault("matches"),
              (facet, scope) ->
                  facet.setScope(
                      scope.equals("filter")
                          ? FacetRequest.Scope.FILTER
                          : FacetRequest.Scope.MATCHES),
              "Counts what the query matches, or all records that pass the filter")
          .field(
              "discrete",
              Types.BOOL,
              FacetRequest.Builder::setDiscrete,
              "Leaves out numbers that are not whole");

  private static final Table<SortKey.Builder> SORT_KEY =
      new Table<SortKey.Builder>("SortKey")
          .field("field", WITH_STEPS, PageFields::sortBy, "A path in the metadata")
          .needs("field")
          .field(
              "direction",
              choice("asc", "desc").documentedDefault("asc"),
              (key, direction) -> key.setDescending(direction.equals("desc")),
              "Records without a value come last in both")
          .field(
              "each_value",
              Types.BOOL,
              SortKey.Builder::setEachValue,
              "Lists a record once for each of its numbers and times, and leaves out the others")
          .field(
              "start_from",
              Type.of(
                  anyForm(Schemas.of("type", "number"), Schemas.of("type", "string")),
                  PageFields::start),
              (key, start) -> key.setStartFrom(WireFilters.toWire(start)),
              "With each_value: the number or time at which the order begins");

  static final Type<List<SortKey>> ORDER =
      Type.of(
          anyForm(
              PATH.schema(),
              ref(SORT_KEY),
              Shapes.array(anyForm(PATH.schema(), ref(SORT_KEY)), SORT_KEYS_MAX)),
          PageFields::order);

  private static final Table<GroupBy.Builder> GROUP_BY =
      new Table<GroupBy.Builder>("GroupBy")
          .field("field", WITH_STEPS, GroupBy.Builder::setField, "A path in the metadata")
          .needs("field")
          .field(
              "size",
              whole(1, GROUP_SIZE_MAX).orElse(1),
              GroupBy.Builder::setSize,
              "Hits of each group")
          .field(
              "discrete",
              Types.BOOL,
              GroupBy.Builder::setDiscrete,
              "Leaves out records with a fraction, a boolean or no value in the field");

  private static final Table<Highlight.Builder> HIGHLIGHT =
      new Table<Highlight.Builder>("Highlight")
          .field(
              "fields",
              PATHS,
              Highlight.Builder::addAllFields,
              "Where to look; when absent, in the fields that were searched")
          .field(
              "passages",
              whole(1, PASSAGES_MAX).documentedDefault(QueryLimits.PASSAGES_DEFAULT),
              Highlight.Builder::setPassages,
              "Passages of each field")
          .field(
              "length",
              whole(1, PASSAGE_LENGTH_MAX).documentedDefault(QueryLimits.PASSAGE_LENGTH_DEFAULT),
              Highlight.Builder::setLength,
              "Approximate characters of a passage");

  static final Table<QueryTree.Builder> TABLE =
      new Table<QueryTree.Builder>("Page")
          .field(
              "offset",
              whole(0, CANDIDATES_MAX).documentedDefault(0),
              QueryTree.Builder::setOffset,
              "Results to skip; with group_by, groups")
          .field(
              "fields",
              Type.of(Schemas.list(PATH.schema(), FIELDS_MAX), PageFields::selected),
              QueryTree.Builder::addAllFields,
              "The paths of the metadata that results carry; when absent, all")
          .field(
              "facets",
              Type.of(
                  anyForm(
                      Shapes.array(PATH.schema(), FACETS_MAX),
                      Shapes.byName(ref(FACET), FACETS_MAX)),
                  PageFields::facets),
              QueryTree.Builder::addAllFacets,
              "Fields whose values are counted")
          .field(
              "rerank",
              RerankFields.OPTION,
              (tree, rerank) -> rerank.ifPresent(tree::setRerank),
              "Orders so many of the best hits by the collection's reranker; true is 30, or k if that is larger")
          .field(
              "order_by",
              ORDER,
              QueryTree.Builder::addAllOrderBy,
              "Sorts by fields in place of the score; a minus before a name sorts descending")
          .field(
              "group_by",
              Type.of(anyForm(PATH.schema(), ref(GROUP_BY)), PageFields::groupBy),
              QueryTree.Builder::setGroupBy,
              "Keeps the best hits for each value of a field; k counts groups")
          .field(
              "highlight",
              Type.of(
                  anyForm(Types.BOOL.schema(), PATHS.schema(), ref(HIGHLIGHT)),
                  PageFields::highlight),
              (tree, highlight) -> highlight.ifPresent(tree::setHighlight),
              "Adds the passages in which the words occur")
          .field(
              "passages",
              whole(0, QueryLimits.HIT_PASSAGES_MAX).documentedDefault(1),
              QueryTree.Builder::setPassages,
              "The best passages that each result shows, if the collection's embedding has passages")
          .field(
              "total",
              Types.BOOL,
              QueryTree.Builder::setTotal,
              "Adds the number of records that match, or with a vector that of the candidates");

  private PageFields() {}

  /** Whether a field of that name is one of these. */
  public static boolean has(String name) {
    return TABLE.fields().stream().anyMatch(field -> field.name().equals(name));
  }

  /** Reads a JSON object that has only these fields. */
  public static void read(Bodies bodies, byte[] json, QueryTree.Builder tree) {
    bodies.read(json, TABLE, tree);
  }

  /** The text of a path, if it is one. */
  static String path(String text, String at) {
    return checked(text, at, FieldPath::inFilter);
  }

  private static String withSteps(String text, String at) {
    return checked(text, at, FieldPath::withSteps);
  }

  private static String checked(String text, String at, Function<String, FieldPath> parser) {
    if (text.isEmpty() || text.length() > PATH_CHARS) {
      throw Checks.invalid("a field's name has 1 to " + PATH_CHARS + " characters", at);
    }
    try {
      var unused = parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw Checks.invalid(String.valueOf(e.getMessage()), at);
    }
    return text;
  }

  private static List<String> selected(JsonIn in, Bodies bodies) {
    List<String> fields = PATHS.json().read(in, bodies);
    if (fields.isEmpty()) {
      throw in.error(
          ErrorCode.INVALID_ARGUMENT,
          "at least one field is needed; an empty include leaves out all metadata");
    }
    return fields;
  }

  private static List<FacetRequest> facets(JsonIn in, Bodies bodies) {
    var facets = new LinkedHashMap<String, FacetRequest>();
    boolean withOptions = in.isObject();
    Runnable one =
        () -> {
          String at = in.path();
          var facet = FacetRequest.newBuilder();
          facet.setField(withSteps(withOptions ? in.currentName() : in.text(), at));
          if (withOptions) {
            FACET.read(in, bodies, facet);
          } else {
            FACET.setDefaults(facet);
          }
          if (facets.put(facet.getField(), facet.build()) != null) {
            throw Checks.invalid("the facet appears more than once", at);
          }
        };
    if (withOptions) {
      Shapes.eachMember(in, FACETS_MAX, "facets", one);
    } else {
      Shapes.each(in, FACETS_MAX, "facets", one);
    }
    return List.copyOf(facets.values());
  }

  private static List<SortKey> order(JsonIn in, Bodies bodies) {
    if (in.isText() || in.isObject()) {
      return List.of(sortKey(in, bodies));
    }
    var keys = new ArrayList<SortKey>();
    Shapes.each(in, SORT_KEYS_MAX, "sort keys", () -> keys.add(sortKey(in, bodies)));
    return keys;
  }

  private static SortKey sortKey(JsonIn in, Bodies bodies) {
    var key = SortKey.newBuilder();
    if (in.isText()) {
      String text = in.text();
      boolean descending = text.startsWith("-");
      sortBy(
          key.setDescending(descending), withSteps(text.substring(descending ? 1 : 0), in.path()));
    } else {
      SORT_KEY.read(in, bodies, key);
    }
    return key.build();
  }

  private static void sortBy(SortKey.Builder key, String path) {
    key.mergeFrom(WireFilters.sortKey(FieldPath.withSteps(path)).build());
  }

  private static Filter.Value start(JsonIn in, Bodies bodies) {
    Optional<Filter.Value> start =
        in.isNumber()
            ? JsonNumbers.parse(new String(in.raw(), US_ASCII)).map(Filter.Value.Num::new)
            : FilterTime.parse(in.text()).map(Filter.Value.Moment::new);
    return start.orElseThrow(() ->
        in.error(
            ErrorCode.INVALID_ARGUMENT,
            "a number, or a time such as 2026-03-01T12:00:00Z, is needed"));
  }

  private static GroupBy groupBy(JsonIn in, Bodies bodies) {
    var groups = GroupBy.newBuilder();
    if (in.isText()) {
      GROUP_BY.setDefaults(groups);
      return groups.setField(WITH_STEPS.json().read(in, bodies)).build();
    }
    return GROUP_BY.read(in, bodies, groups).build();
  }

  private static Optional<Highlight> highlight(JsonIn in, Bodies bodies) {
    if (in.isObject()) {
      return Optional.of(HIGHLIGHT.read(in, bodies, Highlight.newBuilder()).build());
    }
    if (in.isArray()) {
      return Optional.of(
          Highlight.newBuilder().addAllFields(PATHS.json().read(in, bodies)).build());
    }
    return in.bool() ? Optional.of(Highlight.getDefaultInstance()) : Optional.empty();
  }
}
