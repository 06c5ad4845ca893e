package io.vecraft.coordinator.query;

import com.google.common.collect.Iterables;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.index.vector.Metric;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.Recommend;
import io.vecraft.proto.storage.Examples;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.ScoreTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.SparseStatistics;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.VectorKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The vector that a node compares records with: given in the request, that of a record, or made
 * from examples.
 */
final class QueryVector {
  /** A checked value, or the id of the record that has it. */
  private record Example(Optional<NamedVector> value, String id, Place place) {}

  private final String name;
  private final VectorDefinition definition;
  private final CollectionDefinition collection;
  private final Place place;
  private final TreeState tree;
  private final List<Example> positive = new ArrayList<>();
  private final List<Example> negative = new ArrayList<>();
  private Recommend.Strategy strategy = Recommend.Strategy.AVERAGE;
  private Optional<VectorQuery> resolved = Optional.empty();

  private QueryVector(String name, CollectionDefinition collection, Place place, TreeState tree) {
    this.name = name;
    try {
      this.definition = VectorChecks.definition(name, collection, "");
    } catch (VecraftException e) {
      throw e.about(place.at("using").path());
    }
    this.collection = collection;
    this.place = place;
    this.tree = tree;
    tree.vectors().add(this);
  }

  private String storedName() {
    return Embedding.storedName(name, collection);
  }

  /** Checks the arguments of a {@code nearest}, which stand at that place. */
  static QueryVector of(
      NearestSource nearest, CollectionDefinition collection, Place place, TreeState tree) {
    return new QueryVector(nearest.getUsing(), collection, place, tree).near(nearest);
  }

  /** The same for a source. A vector without an index is refused whatever the form of the value. */
  static QueryVector searched(
      NearestSource nearest, CollectionDefinition collection, Place place, TreeState tree) {
    var vector = new QueryVector(nearest.getUsing(), collection, place, tree);
    vector.requireSearchable(nearest.getExact());
    return vector.near(nearest);
  }

  private QueryVector near(NearestSource nearest) {
    positive.add(
        switch (nearest.getTargetCase()) {
          case VECTOR -> value(nearest.getVector(), place.at("vector"));
          case ID -> record(nearest.getId(), place.at("id"));
          case TARGET_NOT_SET -> throw place.invalid("nearest needs one of vector, text and id");
        });
    return this;
  }

  /** Checks the arguments of a {@code recommend}, which stand at that place. */
  static QueryVector of(
      Recommend recommend, CollectionDefinition collection, Place place, TreeState tree) {
    var vector = new QueryVector(recommend.getUsing(), collection, place, tree);
    vector.strategy = recommend.getStrategy();
    if (vector.strategy == Recommend.Strategy.UNRECOGNIZED) {
      throw place
          .at("strategy")
          .invalid("the strategy is not one of average, best_score and sum_scores");
    }
    int examples = recommend.getPositiveCount() + recommend.getNegativeCount();
    if (examples == 0 || (vector.isOneVector() && recommend.getPositiveCount() == 0)) {
      throw place
          .at("positive")
          .invalid(
              "a recommendation needs at least one positive example; with best_score and"
                  + " sum_scores a negative one is enough");
    }
    place.atMost(examples, QueryLimits.EXAMPLES_MAX, "the number of examples");
    vector.positive.addAll(vector.examples(recommend.getPositiveList(), place.at("positive")));
    vector.negative.addAll(vector.examples(recommend.getNegativeList(), place.at("negative")));
    return vector;
  }

  private List<Example> examples(List<Recommend.Example> given, Place list) {
    var examples = new ArrayList<Example>();
    for (Recommend.Example example : given) {
      Place own = list.at(examples.size());
      examples.add(
          example.hasVector() ? value(example.getVector(), own) : record(example.getId(), own));
    }
    return examples;
  }

  private Example value(NamedVector value, Place own) {
    NamedVector named =
        value.getName().equals(name) ? value : value.toBuilder().setName(name).build();
    // Clients cannot distinguish a matrix of one row from a vector.
    if (kind() == VectorKind.MULTI && !value.getDense().isEmpty()) {
      named = named.toBuilder().clearDense().addMulti(value.getDense()).build();
    }
    try {
      return new Example(Optional.of(VectorChecks.checked(named, collection, "")), "", own);
    } catch (VecraftException e) {
      throw e.about(own.path() + e.field().orElse(""));
    }
  }

  private Example record(String id, Place own) {
    if (id.isEmpty()) {
      throw own.invalid("the id of a record is empty");
    }
    tree.examples().add(id);
    return new Example(Optional.empty(), id, own);
  }

  /** The name of the records' vector; empty for the default one. */
  String name() {
    return name;
  }

  VectorKind kind() {
    return VectorKind.of(definition);
  }

  /** Whether records are compared with one vector, and not with each example. */
  boolean isOneVector() {
    return strategy == Recommend.Strategy.AVERAGE;
  }

  boolean hasDistances() {
    return isOneVector() && kind() == VectorKind.DENSE;
  }

  /** The metric of its distances, if it has some. */
  Optional<Metric> metric() {
    return hasDistances() ? Optional.of(CollectionMetric.of(definition)) : Optional.empty();
  }

  /** Whether the scores are those of the metric of the vector of that name. */
  boolean scoresBy(String vector) {
    return isOneVector() && name.equals(vector);
  }

  /** Refuses a multivector, which has no index, unless the request asks for a scan. */
  void requireSearchable(boolean exact) {
    if (kind() == VectorKind.MULTI && !exact && isOneVector()) {
      throw place
          .at("using")
          .invalid(
              "%s is a multivector, which has no index; find candidates with another node, and rank them with rescore, or set exact to compare every record"
                  .formatted(name));
    }
  }

  /** Whether both are the same value of the request. */
  boolean isSameValue(QueryVector other) {
    return isOneExample()
        && other.isOneExample()
        && positive.getFirst().value().isPresent()
        && positive.getFirst().value().equals(other.positive.getFirst().value());
  }

  private boolean isOneExample() {
    return isOneVector() && positive.size() == 1 && negative.isEmpty();
  }

  /** The task that reads the vector of that name, and nothing else. */
  static FetchTask fetching(String name) {
    return FetchTask.newBuilder().setVectors(true).setOnlyVector(name).build();
  }

  /** The vector of that name, if the record has it. */
  static Optional<NamedVector> in(StoredRecord record, String name) {
    if (!name.isEmpty()) {
      return NamedVectors.find(record.getVectorsList(), name);
    }
    return record.getVector().isEmpty()
        ? Optional.empty()
        : Optional.of(NamedVector.newBuilder().setDense(record.getVector()).build());
  }

  /** Hands over the query for the shards, after the rounds that it needs. */
  void resolve(Consumer<VectorQuery> then) {
    if (resolved.isPresent()) {
      then.accept(resolved.get());
      return;
    }
    Consumer<VectorQuery> remembered =
        query -> {
          resolved = Optional.of(query);
          then.accept(query);
        };
    if (isOneExample() && positive.getFirst().value().isPresent()) {
      weigh(positive.getFirst().value().get(), remembered);
      return;
    }
    tree.rounds()
        .fetch(
            ids(),
            fetching(storedName()),
            records -> {
              if (isOneVector()) {
                weigh(combined(records), remembered);
              } else {
                weighEach(records, remembered);
              }
            });
  }

  private void weighEach(Map<String, StoredRecord> records, Consumer<VectorQuery> then) {
    var all = Examples.newBuilder().setSummed(strategy == Recommend.Strategy.SUM_SCORES);
    var named = VectorQuery.newBuilder().setVector(NamedVector.newBuilder().setName(storedName()));
    // The answers come in the order in which they were asked for.
    Consumer<VectorQuery> add =
        query -> {
          if (all.getPositiveCount() < positive.size()) {
            all.addPositive(query);
          } else {
            all.addNegative(query);
          }
          if (all.getPositiveCount() + all.getNegativeCount()
              == positive.size() + negative.size()) {
            then.accept(named.setExamples(all).build());
          }
        };
    for (Example example : Iterables.concat(positive, negative)) {
      weigh(valueOf(example, records), add);
    }
  }

  private Set<String> ids() {
    var ids = new LinkedHashSet<String>();
    for (Example example : Iterables.concat(positive, negative)) {
      if (example.value().isPresent()) {
        continue;
      }
      if (!tree.rounds().reaches(example.id())) {
        throw example
            .place()
            .error(
                ErrorCode.UNAVAILABLE,
                "the shard of record %s does not answer, and the query needs its vector"
                    .formatted(example.id()));
      }
      ids.add(example.id());
    }
    return ids;
  }

  private NamedVector combined(Map<String, StoredRecord> records) {
    List<NamedVector> liked = positive.stream().map(e -> valueOf(e, records)).toList();
    if (isOneExample()) {
      return liked.getFirst();
    }
    List<NamedVector> disliked = negative.stream().map(e -> valueOf(e, records)).toList();
    NamedVector vector = Recommendation.vector(liked, disliked, definition).setName(name).build();
    try {
      return VectorChecks.checked(vector, collection, place.path());
    } catch (VecraftException e) {
      throw place.error(e.code(), "the examples add up to no usable vector: " + e.reason());
    }
  }

  private NamedVector valueOf(Example example, Map<String, StoredRecord> records) {
    if (example.value().isPresent()) {
      return example.value().get();
    }
    StoredRecord record = records.get(example.id());
    if (record == null) {
      throw example
          .place()
          .error(
              ErrorCode.RECORD_NOT_FOUND,
              "collection %s has no record %s".formatted(collection.getName(), example.id()));
    }
    String missing = name.isEmpty() ? "default vector" : "vector " + name;
    return in(record, storedName())
        .orElseThrow(
            () -> example.place().invalid("record %s has no %s".formatted(example.id(), missing)));
  }

  /** Adds the statistics of all shards to a vector that is weighted by them. */
  private void weigh(NamedVector vector, Consumer<VectorQuery> then) {
    NamedVector stored =
        vector.getName().equals(storedName())
            ? vector
            : vector.toBuilder().setName(storedName()).build();
    VectorQuery query = VectorQuery.newBuilder().setVector(stored).build();
    if (!definition.getWeighting().equals("idf") || tree.rounds().hasOneShard()) {
      then.accept(query);
      return;
    }
    tree.rounds()
        .askAll(
            ShardTask.newBuilder().setSparseStatistics(query),
            results -> then.accept(query.toBuilder().setStatistics(sum(results)).build()));
  }

  private static SparseStatistics sum(List<TaskResult> shards) {
    SparseStatistics.Builder sum = shards.getFirst().getSparseStatistics().toBuilder();
    for (TaskResult shard : shards.subList(1, shards.size())) {
      SparseStatistics own = shard.getSparseStatistics();
      sum.setDocuments(sum.getDocuments() + own.getDocuments());
      for (int i = 0; i < own.getDocumentFrequenciesCount(); i++) {
        sum.setDocumentFrequencies(
            i, sum.getDocumentFrequencies(i) + own.getDocumentFrequencies(i));
      }
    }
    return sum.build();
  }

  /**
   * Scores those of the records that have the vector, exactly; the best comes first.
   *
   * @param overlapping whether one sparse vector leaves out records that share no index with it
   */
  void score(List<String> ids, String source, boolean overlapping, Consumer<List<Candidate>> then) {
    resolve(query ->
        tree.rounds()
            .askOwners(
                ids,
                own ->
                    ShardTask.newBuilder()
                        .setScore(
                            ScoreTask.newBuilder()
                                .setQuery(query)
                                .addAllIds(own)
                                .setOverlapping(overlapping)),
                results -> then.accept(Candidate.merged(results, source, metric()))));
  }
}
