package io.vecraft.edge.body;

import static io.vecraft.edge.body.Schemas.ref;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.storage.read.Include;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The types of fields. A reference by name is to a format that responses have too. */
final class Types {
  private static final int SCHEMA_NAME_CHARS = 512;
  private static final List<String> FIELD_TYPES =
      Arrays.stream(FieldType.values()).map(FieldType::text).toList();

  static final Type<Boolean> BOOL =
      Type.of(Schemas.of("type", "boolean"), (in, bodies) -> in.bool())
          .inMessages(Boolean.class, (value, checks, path) -> value);

  /** Any text. */
  static final Type<String> STRING =
      Type.ofText(Schemas.of("type", "string"), (text, checks, path) -> text);

  /** A text to embed. */
  static final Type<String> TEXT =
      Type.ofText(Schemas.text(Limit.TEXT_BYTES), (text, checks, path) -> checks.text(text, path));

  static final Type<String> ID =
      Type.ofText(ref("RecordId"), (id, checks, path) -> checks.id(id, path));

  /** A list of ids, bounded while it is read; {@link Checks#ids} checks the rest. */
  static final Type<List<String>> IDS =
      Type.of(
          Schemas.with(Schemas.list(ID.schema(), Limit.BATCH_ITEMS), "uniqueItems", true),
          Types::ids);

  static final Type<String> COLLECTION =
      Type.ofText(ref("CollectionName"), (name, checks, path) -> checks.collection(name, path));

  static final Type<String> POOL = Type.ofText(ref("Pool"), Types::pool);

  static final Type<float[]> VECTOR =
      Type.of(ref("WrittenVector"), (in, bodies) -> bodies.vector(in));

  static final Type<byte[]> METADATA = Type.of(ref("Metadata"), Types::metadata);

  static final Type<Filter> FILTER = Type.of(ref("Filter"), Types::filter);

  /** The version of a record, as answers give it. */
  static final Type<Long> VERSION =
      Type.of(ref("Stamp"), (in, bodies) -> StampText.decimal(in.text(), in.path()));

  /** A stamp or a time. */
  static final Type<Long> MOMENT =
      Type.of(ref("StampOrTime"), (in, bodies) -> StampText.parse(in.text(), in.path()));

  static final Type<Include> INCLUDE =
      Type.of(
              Schemas.of(
                  "type", "array", "items", names(List.of("metadata", "vector")), "maxItems", 16),
              Types::include)
          .named("Include");

  static final Type<Ack> ACK =
      Type.of(names(List.of("journal", "applied")), Types::ack)
          .named("Ack")
          .orElse(Ack.JOURNAL, "journal");

  /** The declared fields of metadata, with their types. */
  static final Type<Map<String, String>> SCHEMA =
      Type.of(
              Schemas.of(
                  "type",
                  "object",
                  "description",
                  "Field of the metadata to its type",
                  "additionalProperties",
                  names(FIELD_TYPES),
                  "maxProperties",
                  Limit.SCHEMA_FIELDS),
              Types::schemaOfBody)
          .inMessages(Map.class, Types::schemaOfMessage)
          .named("Schema");

  /** Indexed fields of metadata, with their types; the empty type stands for null. */
  static final Type<Map<String, String>> INDEXES =
      Shapes.textsByName(names(FIELD_TYPES), MetadataSchema.FIELDS_MAX, Types::index)
          .named("Indexes");

  /** Texts by key; the empty text stands for null. */
  static final Type<Map<String, String>> ANNOTATIONS =
      Shapes.textsByName(
              STRING.schema(), CollectionAdmin.ANNOTATIONS_MAX, (key, text, checks, path) -> {})
          .named("Annotations");

  /** Settings of an embedding provider as JSON text; the provider checks them. */
  static final Type<String> EMBEDDING =
      Type.of(ref("Embedding"), (in, bodies) -> new String(in.rawObject(), StandardCharsets.UTF_8));

  private Types() {}

  /** A whole number whose upper bound is a flag of the server. */
  static Type<Integer> upTo(Limit limit) {
    return Type.of(
            range(limit.min(), limit),
            (in, bodies) ->
                bodies
                    .checks()
                    .positive(limit, in.integer(Long.MIN_VALUE, Long.MAX_VALUE), in.path()))
        .inMessages(
            Number.class, (value, checks, path) -> checks.positive(limit, value.longValue(), path));
  }

  /** A whole number in a fixed range. */
  static Type<Integer> whole(int min, int max) {
    return Type.of(range(min, max), (in, bodies) -> (int) in.integer(min, max))
        .inMessages(Number.class, (value, checks, path) -> (int) within(value, min, max, path));
  }

  static Type<Long> wholeLong(long min, long max) {
    return Type.of(range(min, max), (in, bodies) -> in.integer(min, max))
        .inMessages(Number.class, (value, checks, path) -> within(value, min, max, path));
  }

  /**
   * A finite 32-bit float.
   *
   * @param noun what an error calls it
   */
  static Type<Float> number(String noun) {
    double most = Float.MAX_VALUE;
    return Type.of(
            Schemas.of("type", "number", "minimum", -most, "maximum", most),
            (in, bodies) -> in.number())
        .inMessages(
            Float.class,
            (value, checks, path) -> {
              if (!Float.isFinite(value)) {
                throw Checks.invalid("the " + noun + " is not finite", path);
              }
              return value;
            });
  }

  /** A number from 0 to 1. */
  static Type<Float> fraction() {
    return Type.of(
            Schemas.of("type", "number", "minimum", 0, "maximum", 1),
            (in, bodies) -> fraction(in.number(), in.path()))
        .inMessages(Float.class, (value, checks, path) -> fraction(value, path));
  }

  private static float fraction(float value, String path) {
    if (!(value >= 0 && value <= 1)) {
      throw Checks.invalid("the value is " + value + "; it must be 0 to 1", path);
    }
    return value;
  }

  /** One of some names. */
  static Type<String> choice(String... names) {
    List<String> known = List.of(names);
    return Type.ofText(
        names(known),
        (name, checks, path) -> {
          if (!known.contains(name)) {
            throw Checks.invalid(either(known) + " is needed", path);
          }
          return name;
        });
  }

  static Map<String, Object> names(List<String> known) {
    return Schemas.of("type", "string", "enum", known);
  }

  static Map<String, Object> range(long min, Object max) {
    return Schemas.of("type", "integer", "minimum", min, "maximum", max);
  }

  static String either(List<String> names) {
    String others = String.join(", ", names.subList(0, names.size() - 1));
    return others.isEmpty() ? names.getLast() : others + " or " + names.getLast();
  }

  static long within(Number number, long min, long max, String path) {
    long value = number.longValue();
    if (value < min || value > max) {
      throw Checks.invalid(value + " is not in " + min + ".." + max, path);
    }
    return value;
  }

  private static List<String> ids(JsonIn in, Bodies bodies) {
    String path = in.path();
    var ids = new ArrayList<String>();
    in.array();
    while (in.element()) {
      ids.add(in.text());
      bodies.bounded(in, Limit.BATCH_ITEMS, ids.size(), path);
    }
    return ids;
  }

  private static String pool(String name, Checks checks, String path) {
    if (!NodePool.isName(name)) {
      throw Checks.invalid(
          "a pool's name is 1 to 63 lower case letters, digits, '.' or '-', beginning and ending"
              + " with a letter or a digit",
          path);
    }
    return name;
  }

  private static byte[] metadata(JsonIn in, Bodies bodies) {
    String path = in.path();
    return bodies.checks().metadata(in.rawObject(), path);
  }

  private static Filter filter(JsonIn in, Bodies bodies) {
    String path = in.path();
    if (in.isText()) {
      return bodies.checks().filterText(in.text(), path);
    }
    if (!in.isObject()) {
      throw in.error(
          ErrorCode.INVALID_ARGUMENT, "an object with conditions, or a text, is needed here");
    }
    return bodies.checks().filterObject(in.rawObject(), path);
  }

  private static Include include(JsonIn in, Bodies bodies) {
    boolean metadata = false;
    boolean vector = false;
    in.array();
    while (in.element()) {
      switch (in.text()) {
        case "metadata" -> metadata = true;
        case "vector" -> vector = true;
        default ->
            throw in.error(ErrorCode.INVALID_ARGUMENT, "metadata and vector can be included");
      }
    }
    return new Include(metadata, vector);
  }

  private static Ack ack(JsonIn in, Bodies bodies) {
    return switch (in.text()) {
      case "journal" -> Ack.JOURNAL;
      case "applied" -> Ack.APPLIED;
      default -> throw in.error(ErrorCode.INVALID_ARGUMENT, "ack is journal or applied");
    };
  }

  private static Map<String, String> schemaOfBody(JsonIn in, Bodies bodies) {
    var schema = new LinkedHashMap<String, String>();
    in.openObject();
    while (in.name()) {
      String name = in.currentName();
      in.value();
      declare(schema, name, in.text(), bodies.checks(), in.path());
    }
    return schema;
  }

  private static Map<String, String> schemaOfMessage(Map<?, ?> given, Checks checks, String path) {
    var schema = new LinkedHashMap<String, String>();
    given.forEach(
        (name, type) -> declare(schema, (String) name, (String) type, checks, path + "." + name));
    return schema;
  }

  private static void index(String name, String type, Checks checks, String path) {
    declare(new HashMap<>(), name, type, checks, path);
  }

  private static void declare(
      Map<String, String> schema, String name, String type, Checks checks, String path) {
    if (name.length() > SCHEMA_NAME_CHARS) {
      throw Checks.invalid("a field's name has at most " + SCHEMA_NAME_CHARS + " characters", path);
    }
    try {
      FieldPath.parse(name);
    } catch (IllegalArgumentException e) {
      throw Checks.invalid(String.valueOf(e.getMessage()), path);
    }
    if (!FIELD_TYPES.contains(type)) {
      throw Checks.invalid("a type is " + either(FIELD_TYPES), path);
    }
    if (schema.put(name, type) != null) {
      throw Checks.invalid("the field is declared twice", path);
    }
    checks.limits().check(Limit.SCHEMA_FIELDS, schema.size(), "schema");
  }
}
