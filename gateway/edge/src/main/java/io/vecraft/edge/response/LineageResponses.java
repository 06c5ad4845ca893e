package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.POSITIVE;
import static io.vecraft.edge.response.Formats.PRINCIPAL_NAMES;
import static io.vecraft.edge.response.Formats.REQUEST_ID;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.coordinator.lineage.Lineage.DecidedOperation;
import io.vecraft.coordinator.lineage.Lineage.DecidedRecord;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.lineage.AuditService;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The responses about who did what: operations with their outcomes, and the audit log. */
public final class LineageResponses {
  /** A page of the audit log, with the names of its principals. */
  public record Events(AuditService.Page page, Map<String, String> names) {}

  /** Events are passed on as they are stored, because their chain covers these bytes. */
  private static final Format<List<String>> EVENTS = list(JSON.as("AuditEvent"));

  private static final ResponseTable<DecidedOperation> DECIDED =
      new ResponseTable<DecidedOperation>()
          .field("kind", TEXT, DecidedOperation::kind)
          .field("outcome", TEXT, DecidedOperation::outcome)
          .ifAny("collection_id", COUNT, DecidedOperation::collectionId)
          .ifAny("collection", TEXT, DecidedOperation::collection)
          .ifAny("tenant", TEXT.as("TenantName"), DecidedOperation::tenant)
          .ifAny("id", TEXT, DecidedOperation::id)
          .field("shard", COUNT, DecidedOperation::shard)
          .when(operation -> operation.shard() >= 0);

  private static final ResponseTable<DecidedOperation> PLACED =
      new ResponseTable<DecidedOperation>("PlacedOperation")
          .include(DECIDED, operation -> operation)
          .field("partition", POSITIVE, DecidedOperation::partition)
          .field("offset", POSITIVE, DecidedOperation::offset)
          .moment("hlc", DecidedOperation::stamp)
          .field("applied_by", TEXTS, DecidedOperation::appliedBy);

  /** A record of a tail. Only a message repeats the record's place in each operation. */
  public static final ResponseTable<DecidedRecord> TAILED =
      new ResponseTable<DecidedRecord>()
          .field("partition", POSITIVE, DecidedRecord::partition)
          .field("offset", POSITIVE, DecidedRecord::offset)
          .moment("hlc", DecidedRecord::stamp)
          .field("request_id", TEXT, DecidedRecord::requestId)
          .field("principal", TEXT, DecidedRecord::principal)
          .field(
              "operations",
              list(
                  new Format<DecidedOperation>(
                      Schemas.ref(DECIDED), DECIDED::write, PLACED::plain)),
              DecidedRecord::operations);

  public static final ResponseTable<AuditService.Operation> TRACE =
      new ResponseTable<AuditService.Operation>("RequestTrace")
          .field("request_id", REQUEST_ID, o -> o.trace().requestId())
          .field("principal", TEXT, o -> o.trace().principal())
          .field("trace_id", TEXT, o -> o.trace().traceId())
          .includeIfAny(
              new ResponseTable<DecidedOperation>().moment("hlc", DecidedOperation::stamp),
              o -> o.trace().operations().stream().findFirst())
          .field("operations", list(PLACED), o -> o.trace().operations())
          .ifAny(
              "reads",
              EVENTS.about("On the first page: the audit events of its reads"),
              AuditService.Operation::reads)
          .ifAny(
              "reads_incomplete",
              BOOL.about(
                  "There may be more: the limit is reached, or the audit log cannot be read now"),
              AuditService.Operation::readsIncomplete)
          .optional(
              "cursor",
              TEXT.about("Of the next page; absent on the last one"),
              o -> o.trace().cursor());

  private static final Format<Optional<String>> TEXT_OR_NULL =
      new Format<>(
          Schemas.of("type", List.of("string", "null")),
          (out, text) -> text.ifPresentOrElse(out::text, out::nothing),
          text -> text.orElse(""));

  public static final ResponseTable<Events> AUDIT_PAGE =
      new ResponseTable<Events>("AuditPage")
          .field("events", EVENTS, e -> e.page.events())
          .field(
              "cursor",
              TEXT_OR_NULL.about("Null on the last page; a page before it may have no events"),
              e -> e.page.cursor())
          .ifAny("principal_names", PRINCIPAL_NAMES, Events::names);

  private LineageResponses() {}
}
