package io.vecraft.edge.search;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import io.grpc.Context;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.common.load.Cost;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.EvaluationParams.Query;
import io.vecraft.edge.search.EvaluationParams.Variant;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One evaluation. Its searches take the path of any other search, one after the other, so that
 * their times are comparable and the other cores keep serving.
 *
 * <ol>
 *   <li>A first read chooses the timestamp, and the sample if there are no queries.
 *   <li>All options are checked, and the texts are embedded together.
 *   <li>Each query is searched in each variant, and for a recall also exactly.
 * </ol>
 */
final class EvaluationRun {
  private static final int SAMPLE = 100;
  private static final int IDS_PER_READ = 10_000;
  private static final int WARNINGS_MAX = 20;
  private static final Variant DEFAULT = new Variant("default", Map.of(), List.of());

  private final Evaluations parts;
  private final Call call;
  private final QueryProcessor processor;
  private final String collection;
  private final EvaluationParams params;
  private final CollectionDefinition definition;
  private final List<StoredRecord> sample;
  private final List<Query> queries;

  /**
   * Without labels, the first rankings that were given: the other variants are compared with them.
   */
  private final Optional<Variant> reference;

  /** By whether they are of the standby embedding, and by text. */
  private final HashBasedTable<Boolean, String, float[]> embedded = HashBasedTable.create();

  private ConsistencyInfo consistency;

  /** Makes the first read. */
  EvaluationRun(
      Evaluations parts,
      Call call,
      QueryProcessor processor,
      String collection,
      EvaluationParams params) {
    this.parts = parts;
    this.call = call;
    this.processor = processor;
    this.collection = collection;
    this.params = params;
    this.definition = parts.texts.newestDefinition(collection);
    CurrentRequest.takeTurn(Cost.of(Cost.Weight.LONG), call.deadline());
    boolean sampled = params.queries.isEmpty();
    QueryTree tree = sampled ? sampleTree() : QueryTree.newBuilder().setK(1).build();
    QueryAnswer first =
        processor.read(new QuerySpec(collection, List.of(tree), params.read.options(call)));
    first.warnings().forEach(call.warnings()::add);
    this.consistency = first.consistency();
    this.sample =
        sampled
            ? first.pages().getFirst().getHitsList().stream().map(QueryHit::getRecord).toList()
            : List.of();
    this.queries =
        sampled
            ? Collections.nCopies(sample.size(), new Query(Map.of(), Map.of()))
            : params.queries;
    this.reference =
        params.variants.stream()
            .filter(variant -> !params.isLabelled() && !variant.rankings().isEmpty())
            .findFirst();
  }

  /** The records whose ids hash lowest, so that a later evaluation has mostly the same ones. */
  private QueryTree sampleTree() {
    var conditions = new ArrayList<Filter>();
    for (Variant variant : params.variants.isEmpty() ? List.of(DEFAULT) : params.variants) {
      String using =
          about(0, variant, () -> params.reader.apply(variant.options())).nearest().getUsing();
      if (!using.isEmpty()) {
        var unused = VectorChecks.definition(using, definition, field("using", 0, variant));
      } else if (definition.getDimension() == 0) {
        throw Checks.invalid(
            "collection %s has no default vector whose recall could be measured; give queries with relevant ids, or a variant with using"
                .formatted(collection),
            "queries");
      }
      conditions.add(new Filter.HasVector(using));
    }
    return QueryTree.newBuilder()
        .setK(SAMPLE)
        .setFilter(WireFilters.toWire(new Filter.And(conditions)))
        .addOrderBy(SortKey.newBuilder().setShuffle(1))
        .setInclude(new Include(false, true).message())
        .build();
  }

  Evaluation run() {
    if (queries.isEmpty()) {
      throw Checks.invalid(
          "no record of collection " + collection + " has a vector to search for", "queries");
    }
    List<Variant> variants = variants();
    variants.forEach(this::admit);
    variants.stream().filter(variant -> variant.rankings().isEmpty()).forEach(this::embed);
    int unknown = unknownIds();
    List<Measures> measures = variants.stream().map(_ -> new Measures()).toList();
    for (int row = 0; row < queries.size(); row++) {
      var exact = new HashMap<Map<String, Object>, List<QueryHit>>();
      for (int i = 0; i < variants.size(); i++) {
        // The first search of a query warms the caches for the others, so the variants take turns.
        int turn = (row + i) % variants.size();
        measure(row, variants.get(turn), exact, measures.get(turn));
      }
      measures.forEach(one -> one.compareWith(measures.getFirst()));
    }
    return new Evaluation(
        params.isLabelled() ? "ndcg" : reference.isPresent() ? "overlap" : "recall",
        unknown,
        sample.stream().map(StoredRecord::getId).toList(),
        IntStream.range(0, variants.size())
            .mapToObj(i -> measures.get(i).summary(variants.get(i).name(), measures.getFirst()))
            .toList(),
        consistency,
        call.warnings().all());
  }

  /** Rankings without labels need a search to be compared with. */
  private List<Variant> variants() {
    if (reference.isPresent() && params.variants.size() == 1) {
      return List.of(reference.get(), DEFAULT);
    }
    return params.variants.isEmpty() ? defaultVariants() : params.variants;
  }

  /** With labels, each mode in which all queries can be searched. */
  private List<Variant> defaultVariants() {
    if (!params.isLabelled()
        || queries.stream().anyMatch(query -> query.options().containsKey("mode"))) {
      return List.of(DEFAULT);
    }
    List<Variant> modes =
        Stream.of("text", "vector", "hybrid")
            .map(mode -> new Variant(mode, Map.of("mode", mode), List.of()))
            .filter(this::isAvailable)
            .toList();
    return modes.isEmpty() ? List.of(DEFAULT) : modes;
  }

  private boolean isAvailable(Variant mode) {
    try {
      for (int row = 0; row < queries.size(); row++) {
        if (needsEmbedding(search(row, mode)) && definition.getEmbeddingJson().isEmpty()) {
          return false;
        }
      }
      return true;
    } catch (VecraftException e) {
      // An error that every mode has is reported by the default variant.
      return false;
    }
  }

  private void admit(Variant variant) {
    if (variant.rankings().isEmpty()) {
      parts.limits.admit(
          call, collection, queries.size(), (long) queries.size() * params.k, "queries");
    } else if (params.queries.isEmpty() || variant.rankings().size() != queries.size()) {
      throw Checks.invalid(
          "rankings needs queries, and one list of ids for each",
          "variants[" + params.variants.indexOf(variant) + "].rankings");
    }
  }

  /** Checks the searches of a variant, and embeds the texts that no earlier variant has needed. */
  private void embed(Variant variant) {
    embed(variant, false);
    embed(variant, true);
  }

  private void embed(Variant variant, boolean standby) {
    var rows = new LinkedHashMap<String, Integer>();
    IntStream.range(0, queries.size())
        .forEach(row -> {
          SearchParams search = about(row, variant, () -> search(row, variant));
          if (about(row, variant, () -> needsEmbedding(search))
              && search.read.isOfStandby() == standby
              && !embedded.contains(standby, search.text.orElseThrow())) {
            rows.putIfAbsent(search.text.orElseThrow(), row);
          }
        });
    if (!rows.isEmpty()) {
      List<String> texts = List.copyOf(rows.keySet());
      float[][] vectors =
          parts.texts.embedQueries(
              call,
              collection,
              search(rows.firstEntry().getValue(), variant).read,
              texts,
              i -> "queries[" + rows.get(texts.get(i)) + "].text");
      for (int i = 0; i < vectors.length; i++) {
        embedded.put(standby, texts.get(i), vectors[i]);
      }
    }
  }

  /** Refuses a search that cannot be measured. */
  private boolean needsEmbedding(SearchParams search) {
    boolean hasVector = search.vector.isPresent() || search.sparseOrMulti.isPresent();
    if (!hasVector && search.text.orElse("").isBlank()) {
      throw Checks.invalid("vector or text is needed", "text");
    }
    SearchSources sources =
        SearchSources.of(search, search.text.isPresent(), hasVector, () -> definition, "text");
    if (measuresRecall() && sources != SearchSources.VECTOR && sources != SearchSources.HYBRID) {
      throw Checks.invalid(
          "a search by words is always exact, so it has no recall to measure; give each query its relevant ids",
          "relevant");
    }
    return sources != SearchSources.TEXT && !hasVector;
  }

  private boolean measuresRecall() {
    return !params.isLabelled() && reference.isEmpty();
  }

  /** The ids that a query should find: its relevant ones, or the first of the reference. */
  private List<String> wanted(int row) {
    return reference
        .map(given -> Measures.first(given.rankings().get(row), params.k))
        .orElseGet(() -> List.copyOf(queries.get(row).relevant().keySet()));
  }

  private int unknownIds() {
    List<String> ids =
        IntStream.range(0, queries.size())
            .mapToObj(this::wanted)
            .flatMap(List::stream)
            .distinct()
            .toList();
    ReadOptions options = params.read.options(call).at(consistency.asOf());
    return Lists.partition(ids, IDS_PER_READ).stream()
        .mapToInt(some ->
            processor
                .read(new GetRequestSpec(collection, some, Include.NOTHING, options))
                .missing()
                .size())
        .sum();
  }

  /** Variants that differ only in their effort share the query's {@code exact} hits. */
  private void measure(
      int row, Variant variant, Map<Map<String, Object>, List<QueryHit>> exact, Measures into) {
    if (!variant.rankings().isEmpty()) {
      into.add(ranked(row, variant.rankings().get(row)), 0);
      return;
    }
    SearchParams search = about(row, variant, () -> search(row, variant));
    long started = System.nanoTime();
    List<QueryHit> hits = hits(row, variant, search);
    long nanos = System.nanoTime() - started;
    if (!measuresRecall()) {
      into.add(ranked(row, Measures.ids(hits)), nanos);
      return;
    }
    var others = new HashMap<>(variant.options());
    others.keySet().removeAll(Set.of("ef", "exact"));
    search.nearest().clearEf().setExact(true);
    List<QueryHit> wanted = exact.computeIfAbsent(others, _ -> hits(row, variant, search));
    if (wanted.isEmpty()) {
      call.warnings()
          .add(
              new Warning(
                  "nothing_to_find",
                  "queries",
                  "the exact search finds nothing for some queries; their recall counts as 1"));
    }
    into.add(Measures.recall(row, hits, wanted), nanos);
  }

  private Evaluation.Ranked ranked(int row, List<String> ids) {
    return reference.isPresent()
        ? Measures.overlap(row, Measures.first(ids, params.k), wanted(row))
        : Measures.ndcg(row, ids, queries.get(row).relevant(), params.k);
  }

  private SearchParams search(int row, Variant variant) {
    call.deadline().check("evaluating");
    var options = new LinkedHashMap<>(queries.get(row).options());
    options.putAll(variant.options());
    SearchParams search =
        params.reader.apply(options).collection(collection).include(Include.NOTHING);
    search.read.asOf(consistency.asOf());
    search.read.allowPartial(params.read.options(call).allowPartial());
    search.uncached = true;
    search.embedded =
        search.text.flatMap(
            text -> Optional.ofNullable(embedded.get(search.read.isOfStandby(), text)));
    // A stored vector finds its own record, which is left out.
    search.k(sample.isEmpty() ? params.k : params.k + 1);
    if (!sample.isEmpty()) {
      useVectorOf(sample.get(row), search);
    }
    return search;
  }

  private static void useVectorOf(StoredRecord record, SearchParams search) {
    String using = search.nearest().getUsing();
    if (using.isEmpty()) {
      if (search.read.isOfStandby()) {
        throw Checks.invalid("the standby embedding is evaluated with queries", "standby");
      }
      search.vector(WireBytes.floats(record.getVector()));
    }
    for (NamedVector named : record.getVectorsList()) {
      if (named.getName().equals(using)) {
        search.sparseOrMulti(named.toBuilder().clearName().build());
      }
    }
  }

  private List<QueryHit> hits(int row, Variant variant, SearchParams search) {
    if (Context.current().isCancelled()) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the caller has cancelled the evaluation");
    }
    Pages answer =
        about(
            row,
            variant,
            () -> CurrentRequest.temporarily(() -> parts.searches.run(call, processor, search)));
    if (answer.consistency().shardsAnswered() < consistency.shardsAnswered()) {
      consistency = consistency.withShardsOf(answer.consistency());
    }
    for (Warning warning : answer.warnings()) {
      if (call.warnings().all().size() < WARNINGS_MAX) {
        call.warnings()
            .add(
                new Warning(
                    warning.code(), field(warning.field(), row, variant), warning.message()));
      }
    }
    return answer.pages().getFirst().getHitsList().stream()
        .filter(hit -> sample.isEmpty() || !Measures.id(hit).equals(sample.get(row).getId()))
        .limit(params.k)
        .toList();
  }

  /** Runs a step of one search, and reports its error in the terms of the evaluation. */
  private <T> T about(int row, Variant variant, Supplier<T> step) {
    try {
      return step.get();
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.DEADLINE_EXCEEDED) {
        throw new VecraftException(
            e.code(),
            "%s, after %d queries; send fewer queries or variants, or allow more time"
                .formatted(e.reason(), row));
      }
      throw e.field().isPresent() ? e.about(field(e.field().get(), row, variant)) : e;
    }
  }

  private String field(String ofSearch, int row, Variant variant) {
    String option = Splitter.on(CharMatcher.anyOf(".[")).split(ofSearch).iterator().next();
    if (variant.options().containsKey(option) && !params.variants.isEmpty()) {
      return "variants[" + params.variants.indexOf(variant) + "]." + ofSearch;
    }
    return params.queries.isEmpty() || option.matches("k|as_of|collection")
        ? ofSearch
        : "queries[" + row + "]." + ofSearch;
  }
}
