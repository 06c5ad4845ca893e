package io.vecraft.edge.body;

import static io.vecraft.edge.body.Types.FILTER;
import static io.vecraft.edge.body.Types.ID;
import static io.vecraft.edge.body.Types.IDS;
import static io.vecraft.edge.body.Types.INCLUDE;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.CountRequest;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.ScrollRequest;
import io.vecraft.storage.read.Include;
import java.util.List;
import java.util.Optional;

/** Reads by id, scrolls and counts. Each may say how it is to be read. */
public final class QueryBody {
  private static final int CURSOR_CHARS = 4_096;
  private static final String ABOUT_CURSOR = "From the answer with the page before";
  private static final String ABOUT_INCLUDE = "What each record carries";

  private final Bodies bodies;

  public QueryBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /**
   * A read by id.
   *
   * @param single whether one record was asked for, not a list
   */
  public record Get(List<String> ids, boolean single, Include include, ReadParams read) {}

  /** A page of the versions of a record. */
  public record History(String id, int limit, Optional<String> cursor, ReadParams read) {}

  /** One page of a scroll. */
  public record Scroll(
      Optional<Filter> filter,
      int limit,
      Optional<String> cursor,
      Include include,
      ReadParams read) {}

  /** A count. */
  public record Count(Optional<Filter> filter, boolean deleteTimes, ReadParams read) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Type<Integer> PAGE = Types.upTo(Limit.PAGE).orElse(Checks.DEFAULT_LIMIT);
    private static final Type<String> CURSOR =
        Type.ofText(Schemas.text(CURSOR_CHARS), (text, checks, path) -> cursor(text, path));

    private static final Table<Parts> READ =
        new Table<Parts>("Read").take(ReadFields.TABLE, p -> p.read);

    public static final Table<Parts> GET =
        READ.extended("GetRequest")
            .about("Exactly one of ids and id")
            .oneOf("ids", "id")
            .example("{\"ids\": [\"doc-1\", \"doc-2\"], \"include\": [\"metadata\"]}")
            .field("ids", IDS, (p, v) -> p.ids = v, "The records to read")
            .field(
                "include",
                INCLUDE.orElse(Include.ALL, List.of("metadata", "vector")),
                (p, v) -> p.include = v,
                ABOUT_INCLUDE)
            .field("id", ID, (p, v) -> p.id = v, "The one record to read");

    public static final Table<Parts> SCROLL =
        READ.extended("ScrollRequest")
            .example("{\"filters\": \"year >= 2020 AND NOT category = 'drafts'\", \"limit\": 100}")
            .field("filters", FILTER, (p, v) -> p.filter = Optional.of(v), "Lists those that match")
            .field("limit", PAGE, (p, v) -> p.limit = v, "Records of a page")
            .field("cursor", CURSOR, (p, v) -> p.cursor = Optional.of(v), ABOUT_CURSOR)
            .field(
                "include",
                INCLUDE.orElse(Include.METADATA, List.of("metadata")),
                (p, v) -> p.include = v,
                ABOUT_INCLUDE);

    public static final Table<Parts> COUNT =
        READ.extended("CountRequest")
            .example(
                "{\"filters\": {\"year\": {\"$gte\": 2020}}, \"consistency_level\": \"strong\"}")
            .field(
                "filters", FILTER, (p, v) -> p.filter = Optional.of(v), "Counts those that match")
            .field(
                "delete_times",
                Types.BOOL,
                (p, v) -> p.deleteTimes = v,
                "Also lists when records were deleted within the time-travel window; not with a filter");

    public static final Table<Parts> HISTORY =
        READ.extended("HistoryRequest")
            .example("{\"id\": \"..\"}")
            .field("id", ID, (p, v) -> p.id = v, "The record whose versions are listed")
            .needs("id")
            .field("limit", PAGE, (p, v) -> p.limit = v, "Versions of a page")
            .field("cursor", CURSOR, (p, v) -> p.cursor = Optional.of(v), ABOUT_CURSOR);

    private final ReadParams read = new ReadParams();
    private List<String> ids = List.of();
    private String id = "";
    private Include include = Include.ALL;
    private Optional<Filter> filter = Optional.empty();
    private boolean deleteTimes;
    private int limit;
    private Optional<String> cursor = Optional.empty();
  }

  public Get get(byte[] body) {
    Parts p = bodies.read(body, Parts.GET, new Parts());
    if (p.id.isEmpty()) {
      return new Get(bodies.checks().ids(p.ids, "ids"), false, p.include, p.read);
    }
    if (!p.ids.isEmpty()) {
      throw Checks.invalid("id and ids exclude each other", "id");
    }
    return new Get(List.of(p.id), true, p.include, p.read);
  }

  public static Get get(GetRequest request, Checks checks) {
    var include = new Include(!request.getExcludeMetadata(), !request.getExcludeVector());
    return new Get(checks.ids(request.getIdsList(), "ids"), false, include, new ReadParams());
  }

  public History history(byte[] body) {
    Parts p = bodies.read(body, Parts.HISTORY, new Parts());
    return new History(p.id, p.limit, p.cursor, p.read);
  }

  public Scroll scroll(byte[] body) {
    Parts p = bodies.read(body, Parts.SCROLL, new Parts());
    return new Scroll(p.filter, p.limit, p.cursor, p.include, p.read);
  }

  public static Scroll scroll(ScrollRequest request, Checks checks) {
    int limit = MessageValues.limit(request.getLimit(), checks);
    return new Scroll(
        checks.filterOfMessage(request.getFilter(), request.getFiltersMap()),
        limit,
        request.getCursor().isEmpty()
            ? Optional.empty()
            : Optional.of(cursor(request.getCursor(), "cursor")),
        new Include(!request.getExcludeMetadata(), request.getIncludeVector()),
        new ReadParams());
  }

  public Count count(byte[] body) {
    Parts p = bodies.read(body, Parts.COUNT, new Parts());
    return new Count(p.filter, p.deleteTimes, p.read);
  }

  public static Count count(CountRequest request, Checks checks) {
    Optional<Filter> filter = checks.filterOfMessage(request.getFilter(), request.getFiltersMap());
    return new Count(filter, request.getDeleteTimes(), new ReadParams());
  }

  /** A cursor, of a length that one of ours can have. */
  public static String cursor(String text, String field) {
    if (text.isEmpty() || text.length() > CURSOR_CHARS) {
      throw Checks.invalid("the cursor is not one of this server's", field);
    }
    return text;
  }
}
