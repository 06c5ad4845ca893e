package io.vecraft.edge.body;

import static io.vecraft.coordinator.admin.CollectionAdmin.TEXT_FIELDS_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.TTL_S_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.VECTORS_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.WEIGHT_MAX;
import static io.vecraft.edge.body.Schemas.ref;
import static io.vecraft.edge.body.Types.choice;

import com.google.protobuf.Message;
import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.proto.journal.Expiry;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The text fields, the named vectors and the expiry in a collection's definition. A default that is
 * written out is passed on, because in a change it differs from an omitted setting.
 */
public final class SearchSettings {
  private static final Type<Float> WEIGHT =
      Type.of(
              Schemas.of("type", "number", "exclusiveMinimum", 0, "maximum", WEIGHT_MAX),
              (in, bodies) -> weight(in.number(), in.path()))
          .inMessages(Float.class, (value, checks, path) -> weight(value, path));

  public static final Table<TextField.Builder> TEXT_FIELD =
      new Table<TextField.Builder>("TextField")
          .field(
              "weight",
              WEIGHT.documentedDefault(1),
              TextField.Builder::setWeight,
              "Multiplies the field's part of a score")
          .field(
              "language",
              Types.STRING.documentedDefault("english"),
              TextField.Builder::setLanguage,
              "Chooses stems and stop words, such as german; none for neither")
          .field(
              "window",
              Types.whole(0, 65_536),
              TextField.Builder::setWindow,
              "A text scores as its best run of so many words, at least 16; 0 scores it whole. The field text of a new collection with passages has 256")
          .field(
              "spellings",
              Types.BOOL.documentedDefault(true),
              TextField.Builder::setSpellings,
              "Also indexes words before stemming, for typos and prefixes; a change rebuilds the index");

  public static final Table<VectorDefinition.Builder> VECTOR =
      new Table<VectorDefinition.Builder>("VectorDefinition")
          .field(
              "kind",
              choice("dense", "sparse", "multi").documentedDefault("dense"),
              VectorDefinition.Builder::setKind,
              "Whether a value is a list of numbers, indices with values, or a list of rows")
          .field(
              "dimension",
              Types.upTo(Limit.DIMENSION),
              VectorDefinition.Builder::setDimension,
              "Length of a dense vector or of a row; not for sparse")
          .field(
              "metric",
              choice("cosine", "dot", "l2", Manhattan.NAME).documentedDefault("cosine"),
              VectorDefinition.Builder::setMetric,
              "How vectors are compared; not for sparse")
          .field(
              "weighting",
              choice("none", "idf").documentedDefault("none"),
              VectorDefinition.Builder::setWeighting,
              "With idf, rare indices of a sparse vector count more");

  public static final Table<Expiry.Builder> EXPIRY =
      new Table<Expiry.Builder>("Expiry")
          .about("A change keeps what it omits")
          .field(
              "field",
              Types.STRING,
              Expiry.Builder::setField,
              "The datetime field of the metadata with a record's time of expiry")
          .field(
              "default_s",
              Types.wholeLong(0, TTL_S_MAX).documentedDefault(0),
              Expiry.Builder::setDefaultS,
              "Seconds until a record expires that is written without the field; 0 for never")
          .field(
              "paused",
              Types.BOOL.documentedDefault(false),
              Expiry.Builder::setPaused,
              "No record is deleted meanwhile; a restore sets it");

  static final Type<Map<String, TextField>> TEXT_FIELDS =
      Type.of(
              byName(TEXT_FIELD, TEXT_FIELDS_MAX),
              (in, bodies) ->
                  entries(
                      in,
                      bodies,
                      TEXT_FIELDS_MAX,
                      (i, b) -> TEXT_FIELD.read(i, b, TextField.newBuilder()).build()))
          .inMessages(
              Map.class,
              (given, checks, path) ->
                  entries(
                      given,
                      path,
                      (one, at) ->
                          MessageFields.read(TEXT_FIELD, one, checks, at, TextField.newBuilder())
                              .build()))
          .named("TextFields");

  static final Type<Map<String, VectorDefinition>> VECTORS =
      Type.of(
              Shapes.byName(Shapes.anyForm(ref(VECTOR), Schemas.of("type", "null")), VECTORS_MAX),
              (in, bodies) ->
                  entries(
                      in,
                      bodies,
                      VECTORS_MAX,
                      (i, b) ->
                          i.isNull()
                              ? CollectionParams.DROPPED
                              : VECTOR.read(i, b, VectorDefinition.newBuilder()).build()))
          .inMessages(
              Map.class,
              (given, checks, path) ->
                  entries(
                      given,
                      path,
                      (one, at) ->
                          MessageFields.read(VECTOR, one, checks, at, VectorDefinition.newBuilder())
                              .build()))
          .named("VectorDefinitions");

  /** Empty for {@code null}, which asks for no expiry. */
  static final Type<Optional<Expiry>> TTL =
      Type.<Optional<Expiry>>of(
              Schemas.of("oneOf", List.of(ref(EXPIRY), Schemas.of("type", "null"))),
              (in, bodies) ->
                  in.isNull()
                      ? Optional.empty()
                      : Optional.of(EXPIRY.read(in, bodies, Expiry.newBuilder()).build()))
          .inMessages(
              Message.class,
              (given, checks, path) ->
                  Optional.of(
                      MessageFields.read(EXPIRY, given, checks, path, Expiry.newBuilder())
                          .build()));

  private SearchSettings() {}

  private static float weight(float weight, String path) {
    if (!(weight > 0)) {
      throw Checks.invalid("the weight is " + weight + ", but must be above 0", path);
    }
    return weight;
  }

  private static Map<String, Object> byName(Table<?> table, int most) {
    return Schemas.of("type", "object", "additionalProperties", ref(table), "maxProperties", most);
  }

  static <V> Map<String, V> entries(JsonIn in, Bodies bodies, int most, Type.Reader<V> entry) {
    var entries = new LinkedHashMap<String, V>();
    Runnable one =
        () -> {
          if (entries.put(in.currentName(), entry.read(in, bodies)) != null) {
            throw Checks.invalid("the name appears more than once", in.path());
          }
        };
    Shapes.eachMember(in, most, "entries", one);
    return entries;
  }

  static <V> Map<String, V> entries(
      Map<?, ?> given, String path, BiFunction<Message, String, V> entry) {
    var entries = new LinkedHashMap<String, V>();
    given.forEach(
        (name, one) -> entries.put((String) name, entry.apply((Message) one, path + "." + name)));
    return entries;
  }
}
