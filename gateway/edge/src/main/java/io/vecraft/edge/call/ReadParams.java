package io.vecraft.edge.call;

import com.linecorp.armeria.common.RequestHeaders;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.edge.auth.CallScope;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How a client wants to read, gathered from body, query and headers; the body wins over the
 * headers. For one thread.
 */
public final class ReadParams {
  /** The bound of a bounded read that names none, milliseconds. */
  public static final long DEFAULT_MAX_STALENESS_MS = 1_000;

  /** Largest bound that can be asked for, milliseconds: a year. */
  public static final long MAX_STALENESS_MS = 366L * 24 * 3_600 * 1_000;

  private Optional<ConsistencyLevel> level = Optional.empty();
  private OptionalLong maxStalenessMs = OptionalLong.empty();
  private OptionalLong asOf = OptionalLong.empty();
  private long minRequiredStamp;
  private boolean allowPartial;
  private boolean standby;

  public void level(ConsistencyLevel wanted) {
    level = Optional.of(wanted);
  }

  public void maxStalenessMs(long ms) {
    maxStalenessMs = OptionalLong.of(ms);
  }

  public void minRequiredStamp(long stamp) {
    minRequiredStamp = stamp;
  }

  public void asOf(long stamp) {
    asOf = OptionalLong.of(stamp);
  }

  public void allowPartial(boolean allowed) {
    allowPartial = allowed;
  }

  public void standby(boolean wanted) {
    standby = wanted;
  }

  public boolean isOfStandby() {
    return standby;
  }

  /** The settings of the embedding with which the read compares. */
  public String embedding(CollectionDefinition definition) {
    return Standby.requireKept(Standby.seenAt(definition, asOf.orElse(Long.MAX_VALUE), standby))
        .getEmbeddingJson();
  }

  /** Takes from the headers what is not set yet. */
  public void headers(RequestHeaders headers) {
    Optional<ConsistencyLevel> named = levelIn(headers);
    level = level.or(() -> named);
    OptionalLong bound = boundIn(headers);
    maxStalenessMs = maxStalenessMs.isPresent() ? maxStalenessMs : bound;
  }

  private static Optional<ConsistencyLevel> levelIn(RequestHeaders headers) {
    return Optional.ofNullable(CallFactory.value(headers, HeaderNames.CONSISTENCY_LEVEL))
        .map(name ->
            levelOf(
                name,
                CallFactory.display(HeaderNames.CONSISTENCY_LEVEL),
                ErrorCode.INVALID_HEADER));
  }

  private static OptionalLong boundIn(RequestHeaders headers) {
    String bound = CallFactory.value(headers, HeaderNames.MAX_STALENESS_MS);
    if (bound == null) {
      return OptionalLong.empty();
    }
    long ms = CallFactory.decimal(HeaderNames.MAX_STALENESS_MS, bound);
    if (ms > MAX_STALENESS_MS) {
      throw CallFactory.invalid(
          HeaderNames.MAX_STALENESS_MS, "at most " + MAX_STALENESS_MS + " is possible");
    }
    return OptionalLong.of(ms);
  }

  /** Refuses bad values of the headers that a reading has, also where nothing is read. */
  static void check(RequestHeaders headers) {
    var unusedLevel = levelIn(headers);
    var unusedBound = boundIn(headers);
  }

  public boolean isStrong() {
    return level.equals(Optional.of(ConsistencyLevel.STRONG));
  }

  /** As the query processor needs it. */
  public ReadOptions options(Call call) {
    CallScope scope = call.permit().readScope();
    return new ReadOptions(
        level.orElse(ConsistencyLevel.EVENTUAL),
        maxStalenessMs.orElse(DEFAULT_MAX_STALENESS_MS),
        minRequiredStamp,
        call.sessionStamp(),
        asOf,
        allowPartial,
        call.deadline(),
        call.embeddings().addedTo(scope.guard()),
        scope.tenant(),
        standby);
  }

  /** The name of a level in answers. */
  public static String name(ConsistencyLevel level) {
    return switch (level) {
      case EVENTUAL -> "eventual";
      case BOUNDED -> "bounded";
      case READ_YOUR_WRITES -> "read_your_writes";
      case STRONG -> "strong";
    };
  }

  /** The level of that name; {@code invalid_argument} about {@code field} when there is none. */
  public static ConsistencyLevel levelOf(String name, String field) {
    return levelOf(name, field, ErrorCode.INVALID_ARGUMENT);
  }

  private static ConsistencyLevel levelOf(String name, String field, ErrorCode code) {
    for (ConsistencyLevel level : ConsistencyLevel.values()) {
      if (name(level).equals(name)) {
        return level;
      }
    }
    throw new VecraftException(
        code,
        "the consistency level is eventual, bounded, read_your_writes or strong, not "
            + shown(name).toLowerCase(Locale.ROOT),
        field);
  }

  private static String shown(String text) {
    return text.length() > 64 ? text.substring(0, 64) + "..." : text;
  }

  /**
   * The definition with an embedding exactly if this read has one; a collection may gain its first.
   */
  public CollectionDefinition embeddingOrNot(CollectionDefinition definition) {
    return definition.getDimension() == 0 && definition.getLastColumn() > 0
        ? Standby.seenAt(definition, asOf.orElse(Long.MAX_VALUE), standby)
        : definition;
  }
}
