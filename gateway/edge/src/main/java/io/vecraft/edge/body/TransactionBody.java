package io.vecraft.edge.body;

import static io.vecraft.edge.body.RecordBody.Parts.RECORD;
import static io.vecraft.edge.body.RecordBody.Parts.TRANSACTION_DELETE;
import static io.vecraft.edge.body.RecordBody.Parts.TRANSACTION_PATCH;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.edge.write.Writes.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Transactions. */
public final class TransactionBody {
  private final Bodies bodies;

  public TransactionBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** What is to happen at one instant. */
  public record Transaction(List<Step> steps, Ack ack) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Table<Operation> OPERATION =
        new Table<Operation>("TransactionOperation")
            .about("Exactly one of upsert, patch and delete")
            .oneOf("upsert", "patch", "delete")
            .field(
                "collection",
                Types.COLLECTION.orElse(Checks.DEFAULT_COLLECTION),
                (p, v) -> p.collection = v,
                "Where to write")
            .custom("upsert", RECORD, (in, bodies, p) -> p.upsert(in, bodies), "Writes a record")
            .custom(
                "patch",
                TRANSACTION_PATCH,
                (in, bodies, p) -> p.patch(in, bodies),
                "Changes a record's metadata or vectors")
            .custom(
                "delete",
                TRANSACTION_DELETE,
                (in, bodies, p) -> p.delete(in, bodies),
                "Deletes a record");

    public static final Table<Parts> TABLE =
        new Table<Parts>("TransactionRequest")
            .example(
                """
                {"operations": [
                  {"collection": "docs", "upsert": {"id": "doc-1", "vector": [0.1, 0.2, 0.3, 0.4]}},
                  {"collection": "docs", "delete": {"id": "doc-2"}}]}
                """)
            .field(
                "operations",
                Type.of(
                    Schemas.list(Schemas.ref(OPERATION), Limit.TRANSACTION_OPERATIONS),
                    TransactionBody::steps),
                (p, v) -> p.steps = v,
                "All happen or none; at most one for each record")
            .needsByLaterCheck("operations")
            .field("ack", Types.ACK, (p, v) -> p.ack = v, RecordBody.ABOUT_ACK);

    private List<Step> steps = List.of();
    private Ack ack = Ack.JOURNAL;
  }

  /** The fields of one operation while they are read. */
  private static final class Operation {
    private String collection = "";
    private Optional<RecordParams> upsert = Optional.empty();
    private Optional<WriteItem> other = Optional.empty();

    /** Of its upsert, patch or delete; empty before that is read. */
    private String path = "";

    void upsert(JsonIn in, Bodies bodies) {
      upsert = Optional.of(read(in, bodies, RECORD).record(bodies.checks(), path));
    }

    void patch(JsonIn in, Bodies bodies) {
      other = Optional.of(read(in, bodies, TRANSACTION_PATCH).patch(bodies.checks(), path));
    }

    void delete(JsonIn in, Bodies bodies) {
      other = Optional.of(read(in, bodies, TRANSACTION_DELETE).delete(bodies.checks(), path));
    }

    private RecordBody.Parts read(JsonIn in, Bodies bodies, Table<RecordBody.Parts> table) {
      if (!path.isEmpty()) {
        throw Checks.invalid("upsert, patch and delete exclude each other", in.path());
      }
      path = in.path();
      return table.read(in, bodies, new RecordBody.Parts());
    }
  }

  public Transaction read(byte[] body) {
    bodies.checks().limits().check(Limit.TRANSACTION_BYTES, body.length, "");
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    if (p.steps.isEmpty()) {
      throw Checks.invalid("at least one is needed", "operations");
    }
    return new Transaction(p.steps, p.ack);
  }

  private static List<Step> steps(JsonIn in, Bodies bodies) {
    var steps = new ArrayList<Step>();
    Set<List<String>> seen = new HashSet<>();
    in.array();
    while (in.element()) {
      steps.add(step(in, bodies, seen));
      bodies.bounded(in, Limit.TRANSACTION_OPERATIONS, steps.size(), "operations");
    }
    return steps;
  }

  private static Step step(JsonIn in, Bodies bodies, Set<List<String>> seen) {
    Operation p = Parts.OPERATION.read(in, bodies, new Operation());
    if (p.path.isEmpty()) {
      throw Checks.invalid("upsert, patch or delete is needed", in.path());
    }
    Step step =
        p.upsert.isPresent()
            ? new Step.Upsert(p.collection, p.upsert.get())
            : new Step.Other(p.collection, p.other.orElseThrow());
    return unique(step, seen, p.path + ".id");
  }

  /** Refuses a step whose record an earlier one has; returns it. */
  static Step unique(Step step, Set<List<String>> seen, String path) {
    String id =
        switch (step) {
          case Step.Upsert(String _, RecordParams record) -> record.id();
          case Step.Other(String _, WriteItem item) -> item.id();
        };
    if (!id.isEmpty() && !seen.add(List.of(step.collection(), id))) {
      throw new VecraftException(
          ErrorCode.DUPLICATE_ID, "duplicate id: two operations on one record", path);
    }
    return step;
  }
}
