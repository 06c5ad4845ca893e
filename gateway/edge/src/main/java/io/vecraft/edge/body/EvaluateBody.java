package io.vecraft.edge.body;

import static io.vecraft.edge.search.EvaluationParams.QUERIES_MAX;
import static io.vecraft.edge.search.EvaluationParams.VARIANTS_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.EvaluationParams;
import io.vecraft.edge.search.SearchParams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The body of an evaluation. Its queries and variants have the options of {@link SearchBody}. */
public final class EvaluateBody {
  private static final int IDS_MAX = 10_000;
  private static final int OPTIONS_MAX = 64;
  private static final Type<List<String>> IDS = Shapes.list(Types.ID, IDS_MAX, "ids");
  private static final Type<List<List<String>>> RANKINGS =
      Shapes.list(IDS, QUERIES_MAX, "rankings");

  public static final Table<EvaluationParams> TABLE =
      new Table<EvaluationParams>("EvaluateRequest")
          .example(
              "{\"variants\": [{\"name\": \"default\"}, {\"name\": \"thorough\", \"ef\": 400}]}")
          .custom(
              "queries",
              withOptions(
                  QUERIES_MAX,
                  "relevant",
                  Shapes.anyForm(
                      IDS.schema(), Shapes.byName(Schemas.of("type", "number"), IDS_MAX))),
              (in, b, p) -> each(in, QUERIES_MAX, "queries", () -> query(in, b, p)),
              "Searches, each with its relevant ids or their grades, or none with them; when absent, 100 stored vectors")
          .custom(
              "variants",
              withOptions(
                  VARIANTS_MAX, "name", Types.STRING.schema(), "rankings", RANKINGS.schema()),
              (in, b, p) -> each(in, VARIANTS_MAX, "variants", () -> variant(in, b, p)),
              "Each has a name, and options of a search that replace those of the queries, or rankings that were made elsewhere")
          .field(
              "k",
              Types.upTo(Limit.K).orElse(Checks.DEFAULT_K),
              EvaluationParams::k,
              "Results of each search that count")
          .take(ReadFields.TABLE, p -> p.read);

  /** The value of an option that is not a text. */
  private record RawJson(String text) {}

  private EvaluateBody() {}

  public static EvaluationParams read(Bodies bodies, byte[] body) {
    return bodies.read(
        body, TABLE, new EvaluationParams(new ReadParams(), options -> search(options, bodies)));
  }

  /** Refuses a field of a search that a query, or a variant, cannot have. */
  static void checkOption(String name, boolean ofVariant, String path) {
    if (name.matches("k|collection|session_token")
        || ReadFields.TABLE.fields().stream().anyMatch(field -> field.name().equals(name))) {
      throw Checks.invalid(
          name + " is the same for all searches; set it for the whole evaluation", path);
    }
    if (ofVariant && name.matches("text|(sparse_|multi_)?vector")) {
      throw Checks.invalid("a variant has only options; " + name + " belongs in the queries", path);
    }
  }

  private static Map<String, Object> withOptions(int most, Object... own) {
    return Schemas.list(Schemas.of("type", "object", "properties", Schemas.of(own)), most);
  }

  /** An empty list is a mistake, and must not stand for the default. */
  private static void each(JsonIn in, int most, String field, Runnable element) {
    var count = new AtomicInteger();
    Shapes.each(
        in,
        most,
        field,
        () -> {
          count.incrementAndGet();
          element.run();
        });
    if (count.get() == 0) {
      throw Checks.invalid("the list is empty; fill it, or leave it out", in.path());
    }
  }

  private static void query(JsonIn in, Bodies bodies, EvaluationParams params) {
    var grades = new ArrayList<Map<String, Float>>(1);
    Map<String, Object> options =
        options(in, false, Map.of("relevant", () -> grades.add(grades(in, bodies))));
    params.query(options, grades.stream().findFirst());
  }

  private static void variant(JsonIn in, Bodies bodies, EvaluationParams params) {
    var name = new StringBuilder();
    var rankings = new ArrayList<List<String>>();
    Runnable ranking = () -> rankings.add(IDS.json().read(in, bodies));
    Map<String, Object> options =
        options(
            in,
            true,
            Map.of(
                "name",
                () -> name.append(in.text()),
                "rankings",
                () -> each(in, QUERIES_MAX, "rankings", ranking)));
    params.variant(name.toString(), options, rankings);
  }

  /** The members of an object, except those that have their {@code own} readers. */
  private static Map<String, Object> options(
      JsonIn in, boolean ofVariant, Map<String, Runnable> own) {
    var options = new LinkedHashMap<String, Object>();
    var seen = new HashSet<String>();
    Shapes.eachMember(
        in,
        OPTIONS_MAX,
        "fields",
        () -> {
          String name = in.currentName();
          if (!seen.add(name)) {
            throw Checks.invalid("duplicate field", in.path());
          }
          checkOption(name, ofVariant, in.path());
          if (own.containsKey(name)) {
            own.get(name).run();
          } else {
            options.put(name, in.isText() ? in.text() : new RawJson(new String(in.raw(), UTF_8)));
          }
        });
    return options;
  }

  private static Map<String, Float> grades(JsonIn in, Bodies bodies) {
    var grades = new HashMap<String, Float>();
    if (in.isArray()) {
      IDS.json().read(in, bodies).forEach(id -> grades.put(id, 1f));
      return grades;
    }
    Shapes.eachMember(
        in,
        IDS_MAX,
        "ids",
        () -> {
          if (grades.put(bodies.checks().id(in.currentName(), in.path()), in.number()) != null) {
            throw Checks.invalid("the id appears more than once", in.path());
          }
        });
    return grades;
  }

  private static SearchParams search(Map<String, Object> options, Bodies bodies) {
    JsonOut out = new JsonOut().object();
    options.forEach((name, value) -> {
      if (value instanceof RawJson(String json)) {
        out.name(name).raw(json.getBytes(UTF_8));
      } else {
        out.name(name).text((String) value);
      }
    });
    return new SearchBody(bodies).read(out.endObject().bytes());
  }
}
