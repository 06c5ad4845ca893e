package io.vecraft.edge.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.RequestHeaders;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.json.Structs;
import io.vecraft.proto.api.ConsistencyInfo;
import io.vecraft.proto.api.ConsistencyLevel;
import io.vecraft.proto.api.ItemResult;
import io.vecraft.proto.api.ReadOptions;
import io.vecraft.proto.api.StoredRecord;
import io.vecraft.proto.api.WriteResult;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Between the messages of the API and what the services take and give. Safe for concurrent use. */
final class Convert {
  private static final ByteString NO_METADATA = ByteString.copyFromUtf8("{}");

  private final Checks checks;
  private final SessionTokens tokens;

  Convert(Checks checks, SessionTokens tokens) {
    this.checks = checks;
    this.tokens = tokens;
  }

  Checks checks() {
    return checks;
  }

  SessionTokens tokens() {
    return tokens;
  }

  /** A text of a message, in which the empty one is none. */
  static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** A collection's name; empty is the default one. */
  String collection(String name, String field) {
    return MessageValues.collection(name, checks, field);
  }

  /** How to read, from message and headers; the message wins. */
  static ReadParams read(ReadOptions options, RequestHeaders headers, ReadParams read) {
    MessageValues.level(options.getConsistencyLevel(), read);
    MessageValues.staleness(options.getMaxStalenessMs(), read);
    read.minRequiredStamp(
        MessageValues.stamp(options.getMinRequiredOffset(), "min_required_offset"));
    if (options.getAsOf() != 0) {
      read.asOf(MessageValues.asOf(options.getAsOf()));
    }
    read.allowPartial(options.getAllowPartial());
    read.headers(headers);
    return read;
  }

  /** The stamp of a token in a message, 0 without one. */
  long token(String token) {
    return token.isEmpty() ? 0 : tokens.decode(token, "session_token");
  }

  /** Stored metadata as {@code metadata_json}. */
  static ByteString json(byte[] metadata) {
    return metadata.length == 0 ? NO_METADATA : ByteString.copyFrom(metadata);
  }

  /** A record as it is read; its metadata as JSON where the client wants every digit. */
  static StoredRecord stored(RecordView view, Include include, boolean asJson) {
    CurrentRequest.reserveForAnswer(view.vectorBytes() + (asJson ? view.metadata().length : 0));
    var record = StoredRecord.newBuilder().setId(view.id()).setVersion(view.version());
    if (include.metadata()) {
      if (asJson) {
        record.setMetadataJsonBytes(json(view.metadata()));
      } else {
        record.setMetadata(Structs.struct(view.metadata()));
      }
    }
    if (include.vector()) {
      for (float value : view.vector()) {
        record.addVector(value);
      }
      record.putAllVectors(VectorMessages.of(view.vectors()));
      record.setEmbedLater(view.isPending());
      view.passages().forEach(passage -> record.addPassages(VectorMessages.passage(passage)));
    }
    return record.build();
  }

  /** The answer to a write of one record, which is too frequent for the reflection of a table. */
  static WriteResult written(
      io.vecraft.coordinator.request.ItemResult result, Call call, long stamp, String token) {
    return WriteResult.newBuilder()
        .setResult(result(result))
        .addAllWarnings(warnings(call.warnings().all(), ""))
        .setHlc(stamp)
        .setRequestId(call.requestId())
        .setSessionToken(token)
        .build();
  }

  static ItemResult result(io.vecraft.coordinator.request.ItemResult result) {
    return ItemResult.newBuilder()
        .setId(result.id())
        .setVersion(result.version())
        .setOutcome(result.outcome().text())
        .setMessage(result.message())
        .build();
  }

  /**
   * Runs what a filter is given to. If the collection's schema refuses the filter, the error names
   * the field of the message that has it.
   *
   * @param sql the request's SQL-like filter
   */
  static <T> T filtered(String sql, Supplier<T> call) {
    try {
      return call.get();
    } catch (VecraftException e) {
      boolean ofFilter =
          e.code() == ErrorCode.INVALID_FILTER
              && e.field().equals(Optional.of(CheckedFilter.FIELD));
      throw ofFilter ? e.about(filterField(CheckedFilter.FIELD, sql)) : e;
    }
  }

  private static String filterField(String field, String sql) {
    return field.equals(CheckedFilter.FIELD) && !sql.isEmpty() ? "filter" : field;
  }

  /** The warnings, of which those about the filter name its field in the message. */
  static List<Warning> named(List<Warning> warnings, String sql) {
    return Lists.transform(
        warnings, w -> new Warning(w.code(), filterField(w.field(), sql), w.message()));
  }

  static List<io.vecraft.proto.api.Warning> warnings(List<Warning> warnings, String sql) {
    if (warnings.isEmpty()) {
      return List.of();
    }
    return named(warnings, sql).stream()
        .map(w ->
            io.vecraft.proto.api.Warning.newBuilder()
                .setCode(w.code())
                .setField(w.field())
                .setMessage(w.message())
                .build())
        .toList();
  }

  static ConsistencyInfo consistency(io.vecraft.coordinator.read.ConsistencyInfo info) {
    return ConsistencyInfo.newBuilder()
        .setLevelRequested(level(info.levelRequested()))
        .setLevelAchieved(level(info.levelAchieved()))
        .setStalenessMs(info.stalenessMs())
        .setMaxAllowedStalenessMs(info.maxAllowedStalenessMs())
        .setIndexVersionUsed(info.indexVersion())
        .setCacheHit(info.cacheHit())
        .setSyncPerformed(info.syncPerformed())
        .setAsOf(info.asOf())
        .setShardsAnswered(info.shardsAnswered())
        .setShardsTotal(info.shardsTotal())
        .build();
  }

  private static ConsistencyLevel level(io.vecraft.coordinator.read.ConsistencyLevel level) {
    return switch (level) {
      case EVENTUAL -> ConsistencyLevel.EVENTUAL;
      case BOUNDED -> ConsistencyLevel.BOUNDED_STALENESS;
      case READ_YOUR_WRITES -> ConsistencyLevel.READ_YOUR_WRITES;
      case STRONG -> ConsistencyLevel.STRONG;
    };
  }
}
