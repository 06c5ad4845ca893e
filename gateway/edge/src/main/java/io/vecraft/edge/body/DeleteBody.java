package io.vecraft.edge.body;

import static io.vecraft.edge.body.Types.ACK;
import static io.vecraft.edge.body.Types.FILTER;
import static io.vecraft.edge.body.Types.ID;
import static io.vecraft.edge.body.Types.IDS;
import static io.vecraft.edge.body.Types.VERSION;

import com.google.common.primitives.Booleans;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.DeleteManyRequest;
import io.vecraft.proto.api.DeleteRequest;
import java.util.List;
import java.util.Optional;

/** Deletes of one record, of several ids or by filter. */
public final class DeleteBody {
  private final Bodies bodies;

  public DeleteBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** What to delete. */
  public sealed interface Delete {
    /** This one. */
    record One(WriteItem.Delete item, Ack ack) implements Delete {}

    /** These. */
    record Ids(List<WriteItem.Delete> items, Ack ack) implements Delete {}

    /** What matches. */
    record Matching(Filter filter, Ack ack) implements Delete {}
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("DeleteRequest")
            .about("One of id, ids and filters; if_version goes with id")
            .oneOf("id", "ids", "filters")
            .rule("dependentRequired", "{\"if_version\": [\"id\"]}")
            .example("{\"ids\": [\"doc-2\"]}")
            .field("ids", IDS, (p, v) -> p.ids = Optional.of(v), "The records to delete")
            .field("filters", FILTER, (p, v) -> p.filter = Optional.of(v), "Deletes all that match")
            .field("ack", ACK, (p, v) -> p.ack = v, RecordBody.ABOUT_ACK)
            .field("id", ID, (p, v) -> p.id = Optional.of(v), "The one record to delete")
            .field("if_version", VERSION, (p, v) -> p.ifVersion = v, RecordBody.ABOUT_IF_VERSION);

    private Optional<List<String>> ids = Optional.empty();
    private Optional<Filter> filter = Optional.empty();
    private Ack ack = Ack.JOURNAL;
    private Optional<String> id = Optional.empty();
    private long ifVersion;
  }

  public Delete read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    if (p.ids.isPresent() && p.filter.isPresent()) {
      throw Checks.invalid("ids and filters exclude each other", "filters");
    }
    if (p.id.isPresent()) {
      if (p.ids.isPresent() || p.filter.isPresent()) {
        throw Checks.invalid("id excludes ids and filters", "id");
      }
      Condition condition = bodies.checks().condition(false, p.ifVersion, "");
      return new Delete.One(new WriteItem.Delete(p.id.get(), condition), p.ack);
    }
    if (p.ifVersion != 0) {
      throw Checks.invalid("if_version needs id, the id of one record", "if_version");
    }
    if (p.filter.isPresent()) {
      return new Delete.Matching(p.filter.get(), p.ack);
    }
    List<String> wanted =
        p.ids.orElseThrow(() -> Checks.invalid("id, ids or filters are needed", "ids"));
    return ids(wanted, p.ack, bodies.checks());
  }

  public static Delete.One one(DeleteRequest request, Checks checks) {
    return new Delete.One(
        RecordMessages.delete(request.getId(), request.getIfVersion(), checks, ""),
        MessageValues.ack(request.getAck()));
  }

  public static Delete many(DeleteManyRequest request, Checks checks) {
    Ack ack = MessageValues.ack(request.getAck());
    Optional<Filter> filter = checks.filterOfMessage(request.getFilter(), request.getFiltersMap());
    boolean byIds = request.getIdsCount() > 0;
    if (Booleans.countTrue(byIds, filter.isPresent(), request.getAll()) != 1) {
      throw Checks.invalid("exactly one of ids, a filter, and all is needed", "ids");
    }
    return byIds
        ? ids(request.getIdsList(), ack, checks)
        : new Delete.Matching(filter.orElse(new Filter.And(List.of())), ack);
  }

  private static Delete ids(List<String> ids, Ack ack, Checks checks) {
    return new Delete.Ids(
        checks.ids(ids, "ids").stream()
            .map(id -> new WriteItem.Delete(id, Condition.NONE))
            .toList(),
        ack);
  }
}
