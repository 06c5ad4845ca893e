package io.vecraft.edge.body;

import io.vecraft.coordinator.erasure.ErasureRequest;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.EraseRequest;
import io.vecraft.proto.journal.EraseScope;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What is to be erased. */
public final class ErasureBody {

  private static final int REASON_CHARS_MAX = 500;

  public static final Table<ErasureBody> TABLE =
      new Table<ErasureBody>("EraseRequest")
          .about("One of ids, filters and scope")
          .oneOf("ids", "filters", "scope")
          .example("{\"collection\": \"docs\", \"ids\": [\"doc-2\"], \"reason\": \"REQ-17\"}")
          .field(
              "collection",
              Types.COLLECTION,
              (p, v) -> p.collection = v,
              "Its name; of a dropped one, its last")
          .needs("collection")
          .field(
              "collection_id",
              Types.wholeLong(1, Integer.MAX_VALUE),
              (p, v) -> p.collectionId = v,
              "Chooses among the collections that have had the name; missing: the newest")
          .field(
              "ids",
              Types.IDS,
              (p, v) -> p.ids = Optional.of(v),
              "These records, also deleted ones")
          .field(
              "filters",
              Types.FILTER,
              (p, v) -> p.filter = Optional.of(v),
              "The records that match now; the filter is not stored")
          .field(
              "ids_hash",
              Types.STRING,
              (p, v) -> p.idsHash = Optional.of(v),
              "From a preview: if the filter matches other ids by now, the erasure is refused")
          .field(
              "scope",
              Types.choice("tenant", "collection"),
              (p, v) -> p.scope = Optional.of(v),
              "All records of the tenant in X-Tenant, or the collection, which is dropped")
          .field(
              "reason",
              Types.STRING,
              (p, v) -> p.reason = v,
              "Kept for ever, so without personal data; at most "
                  + REASON_CHARS_MAX
                  + " characters");

  private String collection = "";
  private long collectionId;
  private Optional<List<String>> ids = Optional.empty();
  private Optional<Filter> filter = Optional.empty();
  private Optional<String> scope = Optional.empty();
  private String reason = "";
  private Optional<String> idsHash = Optional.empty();

  private ErasureBody() {}

  public static ErasureRequest read(Bodies bodies, byte[] body) {
    return bodies.read(body, TABLE, new ErasureBody()).request(bodies.checks());
  }

  /** The same of a gRPC message, whose filter the caller has read. */
  public static ErasureRequest read(Checks checks, EraseRequest message, Optional<Filter> filter) {
    ErasureBody body =
        new MessageFields<>(TABLE, EraseRequest.getDescriptor(), "ids", "filters")
            .read(message, checks, new ErasureBody());
    body.ids = Optional.<List<String>>of(message.getIdsList()).filter(ids -> !ids.isEmpty());
    body.filter = filter;
    return body.request(checks);
  }

  private ErasureRequest request(Checks checks) {
    checks.collection(collection, "collection");
    if (Stream.of(ids, filter, scope).filter(Optional::isPresent).count() != 1) {
      throw Checks.invalid("exactly one of ids, filters and scope is needed", "ids");
    }
    if (filter.equals(Optional.of(Filter.ALL))) {
      throw Checks.invalid(
          "the filter is empty and would match every record; to erase all, give a scope",
          "filters");
    }
    if (reason.length() > REASON_CHARS_MAX) {
      throw Checks.invalid(
          "the reason has %d characters, allowed are %d"
              .formatted(reason.length(), REASON_CHARS_MAX),
          "reason");
    }
    return new ErasureRequest(
        collection,
        collectionId,
        EraseScope.valueOf("ERASE_" + scope.orElse("records").toUpperCase(Locale.ROOT)),
        ids.map(given -> checks.ids(given, "ids")).orElse(List.of()),
        filter,
        reason,
        idsHash);
  }
}
