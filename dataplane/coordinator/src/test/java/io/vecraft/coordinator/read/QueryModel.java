package io.vecraft.coordinator.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generated records in memory, and what queries must find among them. */
public final class QueryModel {
  static final int DIMENSION = 4;

  /**
   * One record.
   *
   * @param price -1 if it has none
   * @param product empty if it has none
   */
  record Doc(
      String id,
      String text,
      List<String> tags,
      int price,
      String product,
      float[] vector,
      SortedMap<Integer, Float> sparse,
      List<float[]> rows) {

    WriteItem.Upsert upsert() {
      var json = new StringJoiner(",", "{", "}").add("\"text\":\"" + text + "\"");
      json.add(
          tags.stream()
              .map(tag -> "\"" + tag + "\"")
              .collect(Collectors.joining(",", "\"tags\":[", "]")));
      if (price >= 0) {
        json.add("\"price\":" + price);
      }
      if (!product.isEmpty()) {
        json.add("\"product\":\"" + product + "\"");
      }
      var vectors = new ArrayList<NamedVector>();
      vectors.add(QueryModel.sparse(sparse).toBuilder().setName("terms").build());
      if (!rows.isEmpty()) {
        vectors.add(multi(rows).toBuilder().setName("tokens").build());
      }
      return new WriteItem.Upsert(
          id, vector, json.toString().getBytes(UTF_8), "", Condition.NONE, vectors);
    }

    boolean has(String word) {
      return List.of(text.split(" ")).contains(word);
    }
  }

  /** From the most to the least frequent. */
  private static final List<String> WORDS =
      List.of("red", "shoe", "blue", "coat", "wool", "green", "hat", "silk", "boot", "scarf");

  final SortedMap<String, Doc> docs = new TreeMap<>();
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  static CollectionDefinition definition(String name, int shards) {
    return CollectionDefinition.newBuilder()
        .setName(name)
        .setDimension(DIMENSION)
        .setMetric("cosine")
        .setShards(shards)
        .putSchema("tags", "keyword")
        .putTextFields("text", TextField.newBuilder().setRevision(1).build())
        .putVectors(
            "terms", VectorDefinition.newBuilder().setKind("sparse").setWeighting("idf").build())
        .putVectors(
            "tokens",
            VectorDefinition.newBuilder()
                .setKind("multi")
                .setDimension(DIMENSION)
                .setMetric("dot")
                .build())
        .build();
  }

  /** Adds or replaces a record. One product has most records; a few records have none. */
  Doc generate(String id) {
    String text =
        IntStream.range(0, 2 + random.nextInt(12))
            .mapToObj(_ -> WORDS.get(random.nextInt(1 + random.nextInt(WORDS.size()))))
            .collect(Collectors.joining(" "));
    var sparse = new TreeMap<Integer, Float>();
    random.ints(4, 0, 30).forEach(index -> sparse.put(index, 0.1f + random.nextFloat()));
    int kind = random.nextInt(100);
    var doc =
        new Doc(
            id,
            text,
            random.ints(random.nextInt(3), 0, 6).distinct().mapToObj(tag -> "t" + tag).toList(),
            random.nextInt(50) - 1,
            kind < 80 ? "big" : kind < 82 ? "" : "p" + random.nextInt(40),
            vector(),
            sparse,
            Stream.generate(this::vector).limit(random.nextInt(4)).toList());
    docs.put(id, doc);
    return doc;
  }

  float[] vector() {
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  Doc doc(String id) {
    return Objects.requireNonNull(docs.get(id));
  }

  List<String> matching(Predicate<Doc> condition) {
    return docs.values().stream().filter(condition).map(Doc::id).toList();
  }

  /** The records by a score, the best first, then by id. */
  List<String> ranked(Collection<String> ids, ToDoubleFunction<Doc> score) {
    return ids.stream()
        .sorted(
            Comparator.<String>comparingDouble(id -> -score.applyAsDouble(doc(id)))
                .thenComparing(id -> id))
        .toList();
  }

  /** How many of the records have each tag. */
  Map<String, Long> tags(Collection<String> ids) {
    return ids.stream()
        .flatMap(id -> doc(id).tags().stream())
        .collect(Collectors.groupingBy(tag -> tag, Collectors.counting()));
  }

  /** Each group as its key followed by its first records. */
  List<List<String>> grouped(List<String> ids, Function<Doc, List<String>> keys, int size) {
    var groups = new LinkedHashMap<String, List<String>>();
    for (String id : ids) {
      List<String> own = keys.apply(doc(id));
      for (String key : own.isEmpty() ? List.of("") : own) {
        List<String> group = groups.computeIfAbsent(key, _ -> new ArrayList<>(List.of(key)));
        if (group.size() <= size) {
          group.add(id);
        }
      }
    }
    return List.copyOf(groups.values());
  }

  static double dot(float[] a, float[] b) {
    return IntStream.range(0, a.length).mapToDouble(i -> (double) a[i] * b[i]).sum();
  }

  static double cosine(float[] a, float[] b) {
    return dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b));
  }

  static NamedVector sparse(SortedMap<Integer, Float> values) {
    return NamedVector.newBuilder()
        .setSparse(
            SparseVector.newBuilder().addAllIndices(values.keySet()).addAllValues(values.values()))
        .build();
  }

  public static NamedVector multi(List<float[]> rows) {
    return NamedVector.newBuilder().addAllMulti(rows.stream().map(WireBytes::of).toList()).build();
  }
}
