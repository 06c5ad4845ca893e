package io.vecraft.program.parity;

import io.vecraft.client.AccessOperations;
import io.vecraft.client.Boost;
import io.vecraft.client.Filter;
import io.vecraft.client.Operations;
import io.vecraft.client.PageOptions;
import io.vecraft.client.PassageVector;
import io.vecraft.client.Query;
import io.vecraft.client.QueryNode;
import io.vecraft.client.Search;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.VecraftException;
import io.vecraft.client.VectorValue;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes every call of the Java client with samples of its parameters. A builder such as {@code
 * Search} has a sample for each of its methods, so a new option needs no line here.
 */
final class JavaCalls {
  private static final VectorValue SPARSE = VectorValue.sparse(new int[] {7}, new float[] {0.5f});
  private static final Boost[] BOOSTS = {
    Boost.nearPlace("a", 0.5, 0.5, 7), Boost.matching(Filter.eq("a", 1)).weight(0.5)
  };

  private static final Map<Type, List<?>> SAMPLES =
      Map.ofEntries(
          Map.entry(String.class, Recorder.TEXTS),
          Map.entry(Number.class, List.of(0.5)),
          Map.entry(Object.class, List.of(Recorder.TEXT)),
          Map.entry(int.class, List.of(7)),
          Map.entry(long.class, List.of(7L)),
          Map.entry(float.class, List.of(0.5f)),
          Map.entry(double.class, List.of(0.5)),
          Map.entry(boolean.class, List.of(true)),
          Map.entry(float[].class, List.of(new float[] {0.5f})),
          Map.entry(String[].class, List.<Object>of((Object) new String[] {Recorder.TEXT})),
          Map.entry(Boost[].class, List.<Object>of((Object) BOOSTS)),
          Map.entry(Duration.class, List.of(Duration.ofSeconds(7))),
          Map.entry(Instant.class, List.of(Instant.EPOCH)),
          Map.entry(Map.class, List.of(Map.of(Recorder.TEXT, Recorder.TEXT))),
          Map.entry(VectorValue.class, List.of(VectorValue.dense(0.5f), SPARSE)),
          Map.entry(PassageVector.class, List.of(new PassageVector(0, 7, new float[] {0.5f}))),
          Map.entry(QueryNode.class, nodes()),
          Map.entry(Filter.class, List.of(Filter.eq("a", 1))));

  /** These builders have many options, which do not depend on how they begin. */
  private static final Map<Class<?>, List<Object>> FEW_BASES =
      Map.of(
          Query.class,
          List.of(Query.all()),
          Search.class,
          List.of(Search.text(Recorder.TEXT), Search.texts(List.of(Recorder.TEXT))));

  private JavaCalls() {}

  /** Nodes contain nodes, so their methods cannot be combined as those of other builders are. */
  private static List<QueryNode> nodes() {
    String text = Recorder.TEXT;
    QueryNode words =
        QueryNode.text(text)
            .inFields(text)
            .matchAll()
            .typos(true)
            .prefix()
            .synonyms(List.of(List.of(text, text)));
    List<QueryNode> nearest =
        Stream.of(
                QueryNode.nearest(SPARSE),
                QueryNode.nearestToText(text),
                QueryNode.nearestToRecord(text))
            .map(node -> node.using(text).ef(7).exact().lookup(text, text))
            .toList();
    List<QueryNode> all = new ArrayList<>(nearest);
    nearest.forEach(node -> all.add(words.rescore(node).overlapping()));
    all.add(
        words.filter(Filter.eq("a", 1)).candidates(7).name(text).minScore(0.5).maxDistance(0.5));
    all.add(QueryNode.fuse(words).weights(0.5).rrf(7));
    all.add(QueryNode.fuse(words).dbsf());
    all.add(QueryNode.fuse(words).rrfScaled(7));
    all.add(QueryNode.fuse(words).dbsfSum());
    all.add(words.mmr(0.5).using(text).raw());
    all.add(words.sortedBy(text));
    all.add(words.boost(BOOSTS));
    QueryNode examples =
        QueryNode.recommend(List.of(text), List.of(text))
            .using(text)
            .ef(7)
            .exact()
            .lookup(text, text);
    for (QueryNode node : List.of(examples.bestScore(), examples.sumScores())) {
      all.addAll(List.of(node, words.rescore(node)));
    }
    return all;
  }

  static void makeAll(VecraftClient client) throws ReflectiveOperationException {
    for (Method call : AccessOperations.class.getDeclaredMethods()) {
      if (Modifier.isPublic(call.getModifiers())) {
        var unused = results(call, client.access());
      }
    }
    for (Method call : Operations.class.getDeclaredMethods()) {
      // An upload consists of upserts, and "call" sends whatever it is given.
      if (Modifier.isPublic(call.getModifiers()) && !call.getName().matches("upload|call")) {
        for (Object result : results(call, client)) {
          if (result instanceof Stream<?> lazy) {
            try {
              lazy.forEach(record -> {});
            } catch (VecraftException refused) {
              // The recorder refuses every request.
            }
          }
        }
      }
    }
  }

  private static List<?> samples(Type type) throws ReflectiveOperationException {
    return switch (type) {
      case Type simple when SAMPLES.containsKey(simple) -> SAMPLES.getOrDefault(simple, List.of());
      case WildcardType any -> samples(any.getUpperBounds()[0]);
      case ParameterizedType map when map.getRawType() == Map.class -> samples(Map.class);
      case ParameterizedType list ->
          samples(list.getActualTypeArguments()[0]).stream().map(item -> List.of(item)).toList();
      case Class<?> choice when choice.isEnum() -> Arrays.asList(choice.getEnumConstants());
      case Class<?> builder when !builder.isRecord() && !builder.isArray() -> built(builder);
      default -> List.of();
    };
  }

  /** Every way to begin a builder, and each of them after each of its methods. */
  private static List<Object> built(Class<?> type) throws ReflectiveOperationException {
    List<Object> bases = new ArrayList<>();
    for (var constant : type.getFields()) {
      if (constant.getType() == type) {
        bases.add(constant.get(null));
      }
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      bases.addAll(results(constructor, null));
    }
    List<Method> steps = new ArrayList<>();
    for (Method method : type.getMethods()) {
      // The methods that searches and queries share return their base class.
      boolean builds =
          method.getReturnType() == type || method.getReturnType() == PageOptions.class;
      if (!builds || List.of(method.getParameterTypes()).contains(type)) {
        continue;
      }
      if (Modifier.isStatic(method.getModifiers())) {
        bases.addAll(results(method, null));
      } else {
        steps.add(method);
      }
    }
    List<Object> all = new ArrayList<>(bases);
    for (Object base : FEW_BASES.getOrDefault(type, bases)) {
      for (Method step : steps) {
        all.addAll(results(step, base));
      }
    }
    return all;
  }

  /** The results for all combinations of samples, without those that are refused. */
  private static List<Object> results(Executable call, @Nullable Object target)
      throws ReflectiveOperationException {
    List<List<Object>> combinations = List.of(List.of());
    for (Type parameter : call.getGenericParameterTypes()) {
      List<List<Object>> longer = new ArrayList<>();
      for (Object sample : samples(parameter)) {
        combinations.forEach(
            before -> longer.add(Stream.concat(before.stream(), Stream.of(sample)).toList()));
      }
      combinations = longer;
    }
    List<Object> results = new ArrayList<>();
    for (List<Object> arguments : combinations) {
      try {
        results.add(
            call instanceof Method method
                ? method.invoke(target, arguments.toArray())
                : ((Constructor<?>) call).newInstance(arguments.toArray()));
      } catch (InvocationTargetException e) {
        if (!(e.getCause() instanceof VecraftException)) {
          throw e;
        }
      }
    }
    return results;
  }
}
