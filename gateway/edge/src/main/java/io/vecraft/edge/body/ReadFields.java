package io.vecraft.edge.body;

import static io.vecraft.edge.body.Types.BOOL;
import static io.vecraft.edge.body.Types.MOMENT;
import static io.vecraft.edge.body.Types.wholeLong;

import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.json.JsonIn;
import java.util.Arrays;
import java.util.List;

/** The fields that all reads share. */
final class ReadFields {
  private static final Type<ConsistencyLevel> LEVEL =
      Type.of(
              Types.names(Arrays.stream(ConsistencyLevel.values()).map(ReadParams::name).toList()),
              (in, bodies) -> ReadParams.levelOf(in.text(), in.path()))
          .named("ConsistencyLevel");

  private static final Type<Long> LOWER_BOUND =
      Type.of(
          Schemas.of("oneOf", List.of(Types.range(0, Long.MAX_VALUE), MOMENT.schema())),
          (in, bodies) -> lowerBound(in));

  // The first two have no default here, because a header may supply them.
  static final Table<ReadParams> TABLE =
      new Table<ReadParams>("ReadFields")
          .field(
              "consistency_level",
              LEVEL,
              ReadParams::level,
              "How fresh the answer must be; eventual when absent")
          .field(
              "max_staleness_ms",
              wholeLong(0, ReadParams.MAX_STALENESS_MS),
              ReadParams::maxStalenessMs,
              "Bound of a bounded read; " + ReadParams.DEFAULT_MAX_STALENESS_MS + " when absent")
          .field(
              "min_required_offset",
              LOWER_BOUND,
              ReadParams::minRequiredStamp,
              "A timestamp that the answer must include")
          .field("as_of", MOMENT, ReadParams::asOf, "Reads the data as it was at this moment")
          .field(
              "allow_partial",
              BOOL,
              ReadParams::allowPartial,
              "Lets a search or a count leave out shards that fail");

  /** Only searches and queries have it. */
  static final Table<ReadParams> STANDBY =
      new Table<ReadParams>("StandbyField")
          .field(
              "standby",
              BOOL,
              ReadParams::standby,
              "Uses the standby embedding in place of the serving one");

  private ReadFields() {}

  /** A number, or a stamp as everywhere else. */
  private static long lowerBound(JsonIn in) {
    if (in.isNumber()) {
      return in.integer(0, Long.MAX_VALUE);
    }
    String text = in.text();
    // Any number is a valid lower bound, also one that looks like a time.
    return StampText.isDecimal(text)
        ? StampText.decimal(text, in.path())
        : StampText.parse(text, in.path());
  }
}
