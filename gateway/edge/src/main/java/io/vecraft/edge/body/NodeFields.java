package io.vecraft.edge.body;

import static io.vecraft.coordinator.query.QueryLimits.CANDIDATES_MAX;
import static io.vecraft.coordinator.query.QueryLimits.DIVERSITY_DEFAULT;
import static io.vecraft.coordinator.query.QueryLimits.FIELDS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.LEVELS_MAX;
import static io.vecraft.coordinator.query.QueryLimits.NODES_MAX;
import static io.vecraft.coordinator.query.QueryLimits.RRF_K_DEFAULT;
import static io.vecraft.coordinator.query.QueryLimits.WORDS_LENGTH_MAX;
import static io.vecraft.edge.body.Schemas.ref;
import static io.vecraft.edge.body.Shapes.anyForm;
import static io.vecraft.edge.body.Types.BOOL;
import static io.vecraft.edge.body.Types.FILTER;
import static io.vecraft.edge.body.Types.ID;
import static io.vecraft.edge.body.Types.STRING;
import static io.vecraft.edge.body.Types.TEXT;
import static io.vecraft.edge.body.Types.choice;
import static io.vecraft.edge.body.Types.number;
import static io.vecraft.edge.body.Types.upTo;
import static io.vecraft.edge.body.Types.whole;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.Rescore;
import io.vecraft.proto.query.Sorted;
import io.vecraft.storage.read.WireFilters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The nodes of a query tree. They are read straight into the message for the coordinator, which
 * checks what depends on the collection.
 */
final class NodeFields {
  private static final List<String> KINDS =
      List.of("text", "nearest", "fuse", "rescore", "boost", "mmr", "recommend", "sorted");

  /** By name, because the table of a node refers to itself. */
  private static final Map<String, Object> CHILD = ref("QueryNode");

  static final String ABOUT_USING = "The name of a vector; when absent, the default one";
  private static final int NAME_CHARS = 128;

  private static final Type<String> NAME =
      Type.ofText(
          Schemas.text(NAME_CHARS),
          (name, checks, path) -> {
            if (name.isEmpty() || name.length() > NAME_CHARS) {
              throw Checks.invalid("a name has 1 to " + NAME_CHARS + " characters", path);
            }
            return name;
          });

  private static final Table<Target> NEAREST =
      new Table<Target>("Nearest")
          .about("Exactly one of vector, text and id")
          .oneOf("vector", "text", "id")
          .field(
              "vector",
              VectorValues.ONE,
              (t, v) -> t.given("vector").setVector(v),
              "A dense or sparse vector; in a rescore, or with exact, also a multivector")
          .field("text", TEXT, Target::text, "A text for the collection's embedding")
          .field(
              "id",
              ID,
              (t, v) -> t.given("id").setId(v),
              "The record whose vector is the query; it is left out of the results")
          .field("using", STRING, (t, v) -> t.message.setUsing(v), ABOUT_USING)
          .field("ef", upTo(Limit.EF), (t, v) -> t.message.setEf(v), "Candidates kept in the graph")
          .field("exact", BOOL, (t, v) -> t.message.setExact(v), "Compares all vectors")
          .custom(
              "lookup", LookupFields.TABLE, (in, b, t) -> t.lookup.read(in, b), LookupFields.ABOUT);

  private static final Table<Node> RESCORE =
      new Table<Node>("Rescore")
          .about("Exactly one of nearest and recommend")
          .oneOf("nearest", "recommend")
          .custom(
              "from",
              CHILD,
              (in, b, n) -> n.child(in, b, n.message.getRescoreBuilder().getFromBuilder()),
              "The node whose candidates get new scores")
          .needs("from")
          .custom(
              "nearest",
              NEAREST,
              (in, b, n) -> n.target(in, b, n.rescoreBy("nearest").getByBuilder()),
              "What they are compared with, exactly")
          .custom(
              "recommend",
              RecommendFields.TABLE,
              (in, b, n) ->
                  RecommendFields.read(
                      in, b, n.rescoreBy("recommend").getRecommendBuilder(), n.tree.params),
              "The examples that they are compared with")
          .field(
              "overlapping",
              BOOL,
              (n, v) -> n.message.getRescoreBuilder().setOverlapping(v),
              "With one sparse vector: drops candidates that share no index with it");

  private static final Table<Node> BOOSTED =
      new Table<Node>("Boosted")
          .custom(
              "from",
              CHILD,
              (in, b, n) -> n.child(in, b, n.message.getBoostBuilder().addFromBuilder()),
              "The node whose candidates are boosted")
          .needs("from")
          .field(
              "by",
              BoostFields.LIST,
              (n, v) -> n.message.getBoostBuilder().mergeFrom(v),
              "The boosts, whose factors are multiplied");

  private static final Table<Node> MMR =
      new Table<Node>("Mmr")
          .custom(
              "from",
              CHILD,
              (in, b, n) -> n.child(in, b, n.message.getMmrBuilder().getFromBuilder()),
              "The node whose candidates are reordered")
          .needs("from")
          .field(
              "diversity",
              number("diversity").documentedDefault(DIVERSITY_DEFAULT),
              (n, v) -> n.message.getMmrBuilder().setDiversity(v),
              "From 0, relevance alone, to 1, difference alone")
          .field("using", STRING, (n, v) -> n.message.getMmrBuilder().setUsing(v), ABOUT_USING)
          .field(
              "raw",
              BOOL,
              (n, v) -> n.message.getMmrBuilder().setRaw(v),
              "Compares similarities without scaling, and hits keep their scores");

  private static final Table<Node> SORTED =
      new Table<Node>("Sorted")
          .custom(
              "from",
              CHILD,
              (in, b, n) -> n.child(in, b, n.message.getSortedBuilder().getFromBuilder()),
              "The node whose candidates are sorted; when absent, all matching records are")
          .field(
              "order_by",
              PageFields.ORDER,
              (n, v) -> n.message.getSortedBuilder().addAllOrderBy(v),
              "When absent, by id, numbers first");

  static final Table<Node> TABLE =
      new Table<Node>("QueryNode")
          .about("Exactly one of " + String.join(", ", KINDS))
          .oneOf(KINDS.toArray(String[]::new))
          .field(
              "text",
              STRING.describedAs(Schemas.of("type", "string", "maxLength", WORDS_LENGTH_MAX)),
              (n, v) -> n.as("text", "text").getTextBuilder().setWords(v),
              "Words that are ranked by BM25; they have no syntax")
          .field(
              "fields",
              Type.of(
                  anyForm(
                      Shapes.array(PageFields.PATH.schema(), FIELDS_MAX),
                      Shapes.byName(Schemas.of("type", "number"), FIELDS_MAX)),
                  NodeFields::weightedFields),
              (n, v) -> n.as("text", "fields").getTextBuilder().putAllFields(v),
              "With text: the text fields to search, or each with a weight")
          .field(
              "match",
              choice("any", "all").documentedDefault("any"),
              unless("any", (n, v) -> n.as("text", "match").getTextBuilder().setMatchAll(true)),
              "With text: which of the words a record must have")
          .field(
              "typos",
              BOOL,
              (n, v) -> n.as("text", "typos").getTextBuilder().setTypos(v),
              "With text: also searches for corrections of missing or rare words")
          .field(
              "prefix",
              BOOL,
              (n, v) -> n.as("text", "prefix").getTextBuilder().setPrefix(v),
              "With text: the last word may be incomplete")
          .field(
              "synonyms",
              SynonymRules.TYPE,
              (n, v) -> n.as("text", "synonyms").getTextBuilder().setSynonyms(v),
              "With text: replaces the synonyms of the collection")
          .custom(
              "nearest",
              NEAREST,
              (in, b, n) -> n.target(in, b, n.as("nearest", "nearest").getNearestBuilder()),
              "The records nearest to a vector")
          .custom(
              "fuse",
              Schemas.list(CHILD, NODES_MAX),
              NodeFields::fuse,
              "Nodes whose candidates become one list")
          .field(
              "method",
              choice("score", "rrf", "dbsf", "rrf_scaled", "dbsf_sum").documentedDefault("score"),
              unless(
                  "score",
                  (n, v) ->
                      n.as("fuse", "method")
                          .getFuseBuilder()
                          .setMethod(Fuse.Method.valueOf(v.toUpperCase(Locale.ROOT)))),
              "With fuse: how the scores are combined")
          .field(
              "weights",
              Shapes.list(number("weight"), NODES_MAX, "weights"),
              (n, v) -> n.as("fuse", "weights").getFuseBuilder().addAllWeights(v),
              "With fuse: one for each node; when absent, equal ones")
          .field(
              "rrf_k",
              whole(0, 1_000_000).documentedDefault(RRF_K_DEFAULT),
              unless(RRF_K_DEFAULT, (n, v) -> n.as("fuse", "rrf_k").getFuseBuilder().setRrfK(v)),
              "With the methods rrf and rrf_scaled: what is added to each rank")
          .custom(
              "rescore",
              RESCORE,
              NodeFields::rescore,
              "Scores the candidates of a node by another vector")
          .custom(
              "boost",
              BOOSTED,
              (in, b, n) -> BOOSTED.read(in, b, n.claimed("boost", "boost")),
              "Prefers candidates of a node by their fields")
          .custom(
              "mmr",
              MMR,
              (in, b, n) -> MMR.read(in, b, n.claimed("mmr", "mmr")),
              "Reorders the candidates of a node so that they differ")
          .custom(
              "recommend",
              RecommendFields.TABLE,
              (in, b, n) ->
                  RecommendFields.read(
                      in, b, n.as("recommend", "recommend").getRecommendBuilder(), n.tree.params),
              "The records that are like some examples")
          .custom("sorted", SORTED, NodeFields::sorted, "The first records in the order of fields")
          .field(
              "filters",
              FILTER,
              (n, v) -> n.message.setFilter(WireFilters.toWire(v)),
              "Holds for this node and those in it")
          .field(
              "candidates",
              whole(1, CANDIDATES_MAX),
              (n, v) -> n.message.setCandidates(v),
              "How many records the node considers")
          .field("name", NAME, (n, v) -> n.message.setName(v), "Its key in the scores of a hit")
          .field(
              "min_score",
              number("score"),
              (n, v) -> n.message.setMinScore(v),
              "Of a source, a rescore, a boost, rrf_scaled or dbsf_sum: leaves out records with a lower score")
          .field(
              "max_distance",
              number("distance"),
              (n, v) -> n.message.setMaxDistance(v),
              "Of a source or a rescore with one dense vector: leaves out records that are further away");

  private NodeFields() {}

  /** Reads the tree that the reader stands on; its texts to embed are added to {@code params}. */
  static void read(JsonIn in, Bodies bodies, QueryNode.Builder root, QueryParams params) {
    new Node(root, new Tree(params), 1, in.path()).read(in, bodies);
  }

  /** Generated clients send the defaults of all kinds, so these must not decide a node's kind. */
  private static <T> BiConsumer<Node, T> unless(T byDefault, BiConsumer<Node, T> setter) {
    return (node, value) -> {
      if (!value.equals(byDefault)) {
        setter.accept(node, value);
      }
    };
  }

  /** What the nodes of one tree share while it is read. */
  private static final class Tree {
    private final QueryParams params;
    private int nodes;

    Tree(QueryParams params) {
      this.params = params;
    }
  }

  /** A node while it is read. The options of a kind may come before the field of its name. */
  static final class Node {
    private final QueryNode.Builder message;
    private final Tree tree;
    private final int level;
    private final String path;
    private String kind = "";
    private String firstField = "";
    private boolean complete;

    private Node(QueryNode.Builder message, Tree tree, int level, String path) {
      this.message = message;
      this.tree = tree;
      this.level = level;
      this.path = path;
    }

    private void read(JsonIn in, Bodies bodies) {
      if (level > LEVELS_MAX) {
        throw Shapes.tooMany(LEVELS_MAX, "levels of nodes in the query", path);
      }
      if (++tree.nodes > NODES_MAX) {
        throw Shapes.tooMany(NODES_MAX, "nodes in the query", path);
      }
      TABLE.read(in, bodies, this);
      if (kind.isEmpty()) {
        throw Checks.invalid("a node needs " + Types.either(KINDS), path);
      }
      if (!complete) {
        throw Checks.invalid(firstField + " is an option of " + kind, path + "." + firstField);
      }
    }

    private Node claimed(String wanted, String field) {
      if (kind.isEmpty()) {
        kind = wanted;
        firstField = field;
      } else if (!kind.equals(wanted)) {
        throw Checks.invalid(
            "%s belongs to a %s node and %s to a %s node; a node has one kind"
                .formatted(field, wanted, firstField, kind),
            path + "." + field);
      }
      complete |= field.equals(wanted);
      return this;
    }

    private QueryNode.Builder as(String wanted, String field) {
      return claimed(wanted, field).message;
    }

    private Rescore.Builder rescoreBy(String field) {
      Rescore.Builder rescore = message.getRescoreBuilder();
      if (rescore.hasBy() || rescore.hasRecommend()) {
        throw Checks.invalid(
            "nearest and recommend exclude each other", path + ".rescore." + field);
      }
      return rescore;
    }

    private void child(JsonIn in, Bodies bodies, QueryNode.Builder child) {
      new Node(child, tree, level + 1, in.path()).read(in, bodies);
    }

    private void target(JsonIn in, Bodies bodies, NearestSource.Builder source) {
      var target = new Target(source, tree.params, in.path());
      if (!NEAREST.read(in, bodies, target).found) {
        throw Checks.invalid("vector, text or id is needed", target.path);
      }
      target.lookup.applyTo(source);
    }
  }

  /** What a {@code nearest} compares with, while it is read. */
  private static final class Target {
    private final NearestSource.Builder message;
    private final QueryParams params;
    private final String path;
    private final LookupFields lookup;
    private boolean found;

    Target(NearestSource.Builder message, QueryParams params, String path) {
      this.message = message;
      this.params = params;
      this.path = path;
      this.lookup = new LookupFields(params, path);
    }

    NearestSource.Builder given(String field) {
      if (found) {
        throw Checks.invalid("vector, text and id exclude each other", path + "." + field);
      }
      found = true;
      return message;
    }

    void text(String text) {
      params.embed(text, given("text"), path);
    }
  }

  private static void rescore(JsonIn in, Bodies bodies, Node node) {
    RESCORE.read(in, bodies, node.claimed("rescore", "rescore"));
    Rescore.Builder rescore = node.message.getRescoreBuilder();
    if (!rescore.hasBy() && !rescore.hasRecommend()) {
      throw Checks.invalid("needed, or recommend in its place", node.path + ".rescore.nearest");
    }
  }

  private static void sorted(JsonIn in, Bodies bodies, Node node) {
    // The object may be empty.
    node.as("sorted", "sorted").setSorted(Sorted.getDefaultInstance());
    SORTED.read(in, bodies, node);
  }

  private static void fuse(JsonIn in, Bodies bodies, Node node) {
    Fuse.Builder fuse = node.as("fuse", "fuse").getFuseBuilder();
    in.array();
    while (in.element()) {
      node.child(in, bodies, fuse.addNodesBuilder());
    }
    if (fuse.getNodesCount() == 0) {
      throw in.error(ErrorCode.INVALID_ARGUMENT, "at least one node is needed");
    }
  }

  /** A field without a weight has 0, which stands for that of the definition. */
  private static Map<String, Float> weightedFields(JsonIn in, Bodies bodies) {
    var weights = new LinkedHashMap<String, Float>();
    boolean weighted = in.isObject();
    Runnable one =
        () -> {
          String field = PageFields.path(weighted ? in.currentName() : in.text(), in.path());
          float weight = weighted ? in.number() : 0;
          if (weighted && weight <= 0) {
            throw in.error(ErrorCode.INVALID_ARGUMENT, "a weight is above 0, not " + weight);
          }
          if (weights.put(field, weight) != null) {
            throw in.error(ErrorCode.INVALID_ARGUMENT, "the field appears more than once");
          }
        };
    if (weighted) {
      Shapes.eachMember(in, FIELDS_MAX, "fields", one);
    } else {
      Shapes.each(in, FIELDS_MAX, "fields", one);
    }
    if (weights.isEmpty()) {
      throw in.error(ErrorCode.INVALID_ARGUMENT, "at least one field is needed");
    }
    return weights;
  }
}
