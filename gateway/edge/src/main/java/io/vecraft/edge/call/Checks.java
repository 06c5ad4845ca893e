package io.vecraft.edge.call;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterException;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.journal.api.CollectionNames;
import io.vecraft.journal.api.Embedding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The rules that fields follow whichever way they came. Errors name the field. */
public final class Checks {
  /** The collection of a request that names none. */
  public static final String DEFAULT_COLLECTION = "default";

  public static final int DEFAULT_K = 10;
  public static final int DEFAULT_LIMIT = 100;

  /** The values of a filter become objects, in its tree and in the messages to shards. */
  private static final long FILTER_COPIES = 16;

  private static final int ID_BYTES = 512;
  private static final int PATH_CHARS = 1_024;
  private static final Pattern SNAPSHOT = Pattern.compile("(?!latest$)[a-zA-Z][a-zA-Z0-9_-]{0,62}");

  private final Limits limits;

  public Checks(Limits limits) {
    this.limits = limits;
  }

  public Limits limits() {
    return limits;
  }

  /** See {@link CollectionNames}. */
  public String collection(String name, String field) {
    return CollectionNames.check(name, field);
  }

  /**
   * The name of a vector of a record.
   *
   * @param count how many the record has, at least
   */
  public String vectorName(String name, int count, String field) {
    if (name.isEmpty()) {
      throw invalid("a name is empty; the default vector belongs in the field vector", field);
    }
    if (Embedding.namesColumn(name)) {
      throw invalid("the name of a vector has no control characters", field);
    }
    if (count > CollectionAdmin.VECTORS_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "a record has at most " + CollectionAdmin.VECTORS_MAX + " named vectors",
          field);
    }
    return name;
  }

  /** A name of a snapshot, which no time or version is. */
  public static String snapshot(String name, String field) {
    if (!SNAPSHOT.matcher(name).matches()) {
      throw invalid(
          "a snapshot's name has 1 to 63 ASCII letters, digits, - and _, begins with a letter, and is not"
              + " latest",
          field);
    }
    return name;
  }

  /** An id of 1 to 512 bytes of UTF-8. */
  public String id(String id, String field) {
    // A char is at most three bytes, a pair of them four: short ids need no counting.
    int most = 3 * id.length();
    int bytes = most <= ID_BYTES ? most : id.getBytes(StandardCharsets.UTF_8).length;
    if (id.isEmpty() || bytes > ID_BYTES) {
      throw invalid("an id has 1 to " + ID_BYTES + " bytes of UTF-8", field);
    }
    return id;
  }

  /** Refuses an id that was there before. */
  public void unique(Set<String> seen, String id, String field) {
    if (!seen.add(id)) {
      throw new VecraftException(ErrorCode.DUPLICATE_ID, "duplicate id", field);
    }
  }

  /** Ids of a request: not empty, each good, none twice. */
  public List<String> ids(List<String> ids, String field) {
    items(ids.size(), field);
    var seen = new HashSet<String>(2 * ids.size());
    for (int i = 0; i < ids.size(); i++) {
      String path = field + "[" + i + "]";
      unique(seen, id(ids.get(i), path), path);
    }
    return ids;
  }

  /** The number of items of a batch: at least one. */
  public void items(int n, String field) {
    if (n == 0) {
      throw invalid("at least one is needed", field);
    }
    limits.check(Limit.BATCH_ITEMS, n, field);
  }

  /** A number from the smallest value of a limit, 1 for most, up to the limit. */
  public int positive(Limit limit, long value, String field) {
    if (value < limit.min()) {
      throw invalid(value + " is below " + limit.min(), field);
    }
    limits.check(limit, value, field);
    return (int) value;
  }

  /** A vector that is not empty and within the limit; its numbers are finite. */
  public float[] vector(float[] vector, String field) {
    if (vector.length == 0) {
      throw new VecraftException(ErrorCode.INVALID_VECTOR, "the vector is empty", field);
    }
    limits.check(Limit.DIMENSION, vector.length, field);
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw new VecraftException(
            ErrorCode.INVALID_VECTOR, vector[i] + " is not finite", field + "[" + i + "]");
      }
    }
    return vector;
  }

  /** A text to embed. */
  public String text(String text, String field) {
    if (text.isBlank()) {
      throw invalid("the text is empty", field);
    }
    if (3L * text.length() > limits.get(Limit.TEXT_BYTES)) {
      limits.check(Limit.TEXT_BYTES, text.getBytes(StandardCharsets.UTF_8).length, field);
    }
    return text;
  }

  /** Metadata of a size that may be written; the write path brings it into its one form. */
  public byte[] metadata(byte[] json, String field) {
    limits.check(Limit.METADATA_BYTES, json.length, field);
    return json;
  }

  /** A condition; the two kinds exclude each other. */
  public Condition condition(boolean ifAbsent, long ifVersion, String field) {
    if (ifAbsent && ifVersion != 0) {
      throw invalid("if_absent and if_version exclude each other", under(field, "if_absent"));
    }
    return ifAbsent
        ? Condition.IF_ABSENT
        : ifVersion == 0 ? Condition.NONE : Condition.ifVersion(ifVersion);
  }

  /** The condition of an upsert; the three kinds exclude each other. */
  public Condition condition(boolean ifAbsent, boolean ifPresent, long ifVersion, String field) {
    if (ifPresent && (ifAbsent || ifVersion != 0)) {
      throw invalid("if_present excludes if_absent and if_version", under(field, "if_present"));
    }
    return ifPresent ? Condition.IF_PRESENT : condition(ifAbsent, ifVersion, field);
  }

  /**
   * What the patch at {@code field} does with metadata.
   *
   * @param hasMetadata whether it has an object to write
   */
  public MetadataEdit edit(
      boolean hasMetadata,
      boolean replace,
      Optional<String> at,
      List<String> remove,
      String field) {
    if (!hasMetadata && (replace || at.isPresent())) {
      throw invalid("replace and at need metadata, which may be {}", under(field, "metadata"));
    }
    var removed = new ArrayList<MetadataPath>(remove.size());
    for (String text : remove) {
      String place = under(field, "remove[" + removed.size() + "]");
      removed.add(path(text, place));
      if (removed.getLast().steps().getLast() instanceof MetadataPath.Index) {
        throw invalid(
            "one element cannot be removed; a path ends in a key, or in [] for all", place);
      }
    }
    return new MetadataEdit(replace, at.map(text -> path(text, under(field, "at"))), removed);
  }

  private static MetadataPath path(String text, String field) {
    if (text.length() > PATH_CHARS) {
      throw invalid("a path has at most " + PATH_CHARS + " characters", field);
    }
    try {
      return MetadataPath.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()), field);
    }
  }

  /** A filter as an object with operators. */
  public Filter filterObject(byte[] json, String field) {
    limits.check(Limit.FILTER_BYTES, json.length, field);
    CurrentRequest.reserve(FILTER_COPIES * json.length);
    return filter(() -> FilterParser.fromJson(new String(json, StandardCharsets.UTF_8)), field);
  }

  /** A filter as one SQL-like text. */
  public Filter filterText(String text, String field) {
    if (3L * text.length() > limits.get(Limit.FILTER_BYTES)) {
      limits.check(Limit.FILTER_BYTES, text.getBytes(StandardCharsets.UTF_8).length, field);
    }
    CurrentRequest.reserve(FILTER_COPIES * text.length());
    return filter(() -> FilterParser.fromSql(text), field);
  }

  /** A filter as a map of texts. */
  public Filter filterMap(Map<String, String> map, String field) {
    return filter(() -> FilterParser.fromTextMap(map), field);
  }

  private static Filter filter(Supplier<Filter> parse, String field) {
    try {
      return parse.get();
    } catch (FilterException e) {
      boolean path = !e.position().isEmpty() && !e.position().contains(" ");
      throw new VecraftException(
          ErrorCode.INVALID_FILTER,
          String.valueOf(e.getMessage()),
          path ? under(field, e.position()) : field);
    }
  }

  /** The path of a field of a field. */
  public static String under(String field, String name) {
    if (field.isEmpty() || name.isEmpty()) {
      return field + name;
    }
    return field + "." + name;
  }

  public static VecraftException invalid(String message, String field) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, message, field);
  }

  /** The number of a partition in a path. */
  public static int partition(String text) {
    if (!text.matches("[0-9]{1,4}")) {
      throw invalid("a partition is a number", "partition");
    }
    return Integer.parseInt(text);
  }

  /** A filter in either form; both must match. */
  public Optional<Filter> filterOfMessage(String sql, Map<String, String> map) {
    if (sql.isEmpty()) {
      return map.isEmpty() ? Optional.empty() : Optional.of(filterMap(map, "filters"));
    }
    Filter first = filterText(sql, "filter");
    return Optional.of(
        map.isEmpty() ? first : new Filter.And(List.of(first, filterMap(map, "filters"))));
  }
}
