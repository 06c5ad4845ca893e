package io.vecraft.edge.response;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.journal.clock.Stamp;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The formats that several responses have. */
public final class Formats {
  /** The largest number that every reader of JSON takes exactly; stands for "no bound". */
  private static final long LARGEST_EXACT = (1L << 53) - 1;

  static final Format<String> TEXT = Format.of(Schemas.of("type", "string"), JsonOut::text);
  static final Format<String> SOME_TEXT = TEXT.with("minLength", 1);
  static final Format<List<String>> TEXTS = list(TEXT);
  static final Format<String> ID = TEXT.as("RecordId");
  static final Format<String> COLLECTION = TEXT.as("CollectionName");
  static final Format<String> REQUEST_ID = TEXT.as("RequestId");
  static final Format<Boolean> BOOL = Format.of(Schemas.of("type", "boolean"), JsonOut::bool);

  static final Format<Number> INTEGER =
      Format.of(Schemas.of("type", "integer"), (out, number) -> out.number(number.longValue()));
  static final Format<Number> COUNT = INTEGER.with("minimum", 0);
  static final Format<Number> POSITIVE = INTEGER.with("minimum", 1);
  static final Format<Number> PARTITION_ID = POSITIVE.with("maximum", 255);
  static final Format<Long> STALENESS =
      Format.of(COUNT.schema(), (out, ms) -> out.number(staleness(ms)));

  static final Format<Long> STAMP = Format.of(Schemas.ref("Stamp"), JsonOut::stamp);
  static final Format<Long> STAMP_OR_NONE = STAMP.as("StampOrNone");

  /** Milliseconds since 1970. A message has the number, in a field that ends in {@code _ms}. */
  static final Format<Long> TIME =
      Format.of(Schemas.ref("Time"), (out, ms) -> out.text(Instant.ofEpochMilli(ms).toString()));

  static final Format<Long> TIME_OF_STAMP =
      Format.of(TIME.schema(), (out, stamp) -> out.text(Stamp.instant(stamp).toString()));

  /** An object as JSON text. A message has a {@code Struct} or the text, also as {@code _json}. */
  static final Format<String> JSON =
      Format.of(Schemas.of("type", "object"), (out, json) -> out.raw(json.getBytes(UTF_8)));

  static final Format<byte[]> METADATA = Format.of(Schemas.ref("Metadata"), JsonOut::raw);

  static final Format<Map<String, String>> PRINCIPAL_NAMES =
      byName(TEXT)
          .about(
              "By principal, the names of the keys and users that exist, as far as the caller may"
                  + " know them")
          .named("PrincipalNames");

  private Formats() {}

  /** Milliseconds of staleness as REST reports them. */
  public static long staleness(long ms) {
    return Math.min(ms, LARGEST_EXACT);
  }

  /** One of some names. Released clients fail on a name that is added to these. */
  static Format<String> choice(String... names) {
    return TEXT.with("enum", List.of(names));
  }

  static <V> Format<V> object(ResponseTable<V> table) {
    return new Format<>(Schemas.ref(table), table::write, table::plain);
  }

  static <V> Format<List<V>> list(ResponseTable<V> table) {
    return list(object(table));
  }

  static <V> Format<List<V>> list(Format<? super V> item) {
    return new Format<>(
        Schemas.of("type", "array", "items", item.schema()),
        (out, items) -> {
          out.array();
          for (V one : items) {
            item.write(out, one);
          }
          out.endArray();
        },
        // A view, so that the plain values of a long page are not all in memory at once.
        items -> Lists.transform(items, item.plain()::apply));
  }

  /** An object whose names the data chooses, in their order. */
  static <V> Format<Map<String, V>> byName(Format<? super V> entry) {
    return new Format<>(
        Schemas.of("type", "object", "additionalProperties", entry.schema()),
        (out, entries) -> {
          out.object();
          new TreeMap<>(entries).forEach((name, value) -> entry.write(out.name(name), value));
          out.endObject();
        },
        entries -> Maps.transformValues(entries, entry.plain()::apply));
  }

  /** A response that is one list. */
  static <V> ResponseTable<List<V>> listing(String name, String field, ResponseTable<V> item) {
    return new ResponseTable<List<V>>(name).field(field, list(item), items -> items);
  }
}
