package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.INTEGER;
import static io.vecraft.edge.response.Formats.STALENESS;
import static io.vecraft.edge.response.Formats.STAMP_OR_NONE;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.call.ReadParams;
import java.util.List;

/** The result of a read, with the fields that end the responses of all reads. */
public record Found<T>(
    T value, ConsistencyInfo consistency, List<Warning> warnings, String sessionToken) {
  private static final Format<ConsistencyLevel> LEVEL =
      TEXT.as("ConsistencyLevel").from(ReadParams::name);

  private static final ResponseTable<ConsistencyInfo> INFO =
      new ResponseTable<ConsistencyInfo>("ConsistencyInfo")
          .field("level_requested", LEVEL, ConsistencyInfo::levelRequested)
          .field("level_achieved", LEVEL, ConsistencyInfo::levelAchieved)
          .field(
              "staleness_ms",
              STALENESS.about("Upper bound; 9007199254740991 when there is none"),
              ConsistencyInfo::stalenessMs)
          .field("max_allowed_staleness_ms", COUNT, ConsistencyInfo::maxAllowedStalenessMs)
          .field(
              "index_version",
              COUNT.about("Operations applied to the collection up to as_of"),
              ConsistencyInfo::indexVersion)
          .field("cache_hit", BOOL, ConsistencyInfo::cacheHit)
          .field("as_of", STAMP_OR_NONE, ConsistencyInfo::asOf)
          .field("sync_performed", BOOL, ConsistencyInfo::syncPerformed)
          .field("shards_answered", COUNT, ConsistencyInfo::shardsAnswered)
          .field("shards_total", COUNT, ConsistencyInfo::shardsTotal);

  /** Its plain value is the record, which gRPC converts as it does for searches. */
  public static final Format<ConsistencyInfo> CONSISTENCY =
      Format.of(Schemas.ref(INFO), INFO::write);

  private static final List<String> SOME_CODES =
      List.of("collection_not_found", "operand_type", "replica_catching_up", "text_cut");

  private static final ResponseTable<Warning> WARNING =
      new ResponseTable<Warning>()
          .field(
              "code",
              TEXT.about("For programs; others may be added").with("examples", SOME_CODES),
              Warning::code)
          .field("field", TEXT.about("The field of the request that it concerns"), Warning::field)
          .field("message", TEXT.about("For people"), Warning::message)
          .optional(
              "count",
              INTEGER.about(
                  "Of a warning about written records: their number. The field is that of the first"),
              w -> w.records().map(Warning.Records::count))
          .optional(
              "reason",
              TEXT.about(
                  "Of such a warning: the message without the records, equal in all requests"),
              w -> w.records().map(Warning.Records::reason));

  public static final Format<List<Warning>> WARNINGS =
      list(WARNING)
          .with("minItems", 1)
          .about(
              "Absent when there are none: the request was answered, but probably not as it was meant")
          .named("Warnings");

  /** The table of a response: the fields of the value, then those of all reads. */
  static <T> ResponseTable<Found<T>> table(String name, ResponseTable<T> value) {
    return new ResponseTable<Found<T>>(name)
        .include(value, Found::value)
        .field("consistency_info", CONSISTENCY, Found::consistency)
        .ifAny("warnings", WARNINGS, Found::warnings)
        .messageField("session_token", Found::sessionToken);
  }
}
