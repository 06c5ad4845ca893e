package io.vecraft.edge.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.linecorp.armeria.common.RequestHeaders;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.json.Structs;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.api.ConsistencyInfo;
import io.vecraft.proto.api.ConsistencyLevel;
import io.vecraft.proto.api.ItemResult;
import io.vecraft.proto.api.ReadOptions;
import io.vecraft.proto.api.Record;
import io.vecraft.proto.api.StoredRecord;
import io.vecraft.proto.api.Warning;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import java.nio.charset.StandardCharsets;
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

  /** The result of a write; its session token also goes into the headers of the answer. */
  <T> Written<T> written(GrpcCall call, T value, long stamp) {
    return written(call, value, stamp, stamp);
  }

  <T> Written<T> written(GrpcCall call, T value, long stamp, long sessionStamp) {
    return new Written<>(value, call.call(), stamp, call.token(tokens.encode(sessionStamp)));
  }

  /** The result of a read; its session token also goes into the headers of the answer. */
  <T> Found<T> found(
      GrpcCall call,
      T value,
      io.vecraft.coordinator.read.ConsistencyInfo info,
      List<io.vecraft.common.error.Warning> warnings) {
    return new Found<>(value, info, warnings, call.token(tokens.encode(info.sessionStamp())));
  }

  /** A text of a message, in which the empty one is none. */
  static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** The size of a page; 0 is the default one. */
  int limit(int limit) {
    return limit == 0 ? Checks.DEFAULT_LIMIT : checks.positive(Limit.PAGE, limit, "limit");
  }

  /** A collection's name; empty is the default one. */
  String collection(String name, String field) {
    return name.isEmpty() ? Checks.DEFAULT_COLLECTION : checks.collection(name, field);
  }

  /** A packed list, copied once. */
  static float[] floats(int n, FloatAt at) {
    float[] values = new float[n];
    for (int i = 0; i < n; i++) {
      values[i] = at.get(i);
    }
    return values;
  }

  /** Reads one element of a list without boxing it. */
  @FunctionalInterface
  interface FloatAt {
    float get(int position);
  }

  /** A stamp; 0 stands for none. */
  static long stamp(long value, String field) {
    if (value < 0) {
      throw Checks.invalid(Long.toUnsignedString(value) + " is not a stamp of 63 bits", field);
    }
    return value;
  }

  static Ack ack(io.vecraft.proto.api.Ack ack) {
    return switch (ack) {
      case JOURNAL -> Ack.JOURNAL;
      case APPLIED -> Ack.APPLIED;
      case UNRECOGNIZED -> throw Checks.invalid("ack is JOURNAL or APPLIED", "ack");
    };
  }

  static void level(ConsistencyLevel level, ReadParams read) {
    switch (level) {
      // Not told from a level that was not set: then the header may name one.
      case EVENTUAL -> {}
      case BOUNDED_STALENESS -> read.level(io.vecraft.coordinator.read.ConsistencyLevel.BOUNDED);
      case READ_YOUR_WRITES ->
          read.level(io.vecraft.coordinator.read.ConsistencyLevel.READ_YOUR_WRITES);
      case STRONG -> read.level(io.vecraft.coordinator.read.ConsistencyLevel.STRONG);
      case UNRECOGNIZED -> throw Checks.invalid("unknown consistency level", "consistency_level");
    }
  }

  static void staleness(long ms, ReadParams read) {
    if (ms < 0 || ms > ReadParams.MAX_STALENESS_MS) {
      throw Checks.invalid(ms + " is not in 0.." + ReadParams.MAX_STALENESS_MS, "max_staleness_ms");
    }
    if (ms > 0) {
      read.maxStalenessMs(ms);
    }
  }

  /** How to read, from message and headers; the message wins. */
  ReadParams read(ReadOptions options, RequestHeaders headers) {
    var read = new ReadParams();
    level(options.getConsistencyLevel(), read);
    staleness(options.getMaxStalenessMs(), read);
    read.minRequiredStamp(stamp(options.getMinRequiredOffset(), "min_required_offset"));
    if (options.getAsOf() != 0) {
      read.asOf(asOf(options.getAsOf()));
    }
    read.allowPartial(options.getAllowPartial());
    read.headers(headers);
    return read;
  }

  /** The stamp of a token in a message, 0 without one. */
  long token(String token) {
    return token.isEmpty() ? 0 : tokens.decode(token, "session_token");
  }

  RecordParams record(Record record, String path) {
    Optional<float[]> vector =
        record.getVectorCount() == 0
            ? Optional.empty()
            : Optional.of(
                checks.vector(
                    floats(record.getVectorCount(), record::getVector),
                    Checks.under(path, "vector")));
    String id = record.getId().isEmpty() ? "" : checks.id(record.getId(), Checks.under(path, "id"));
    return new RecordParams(
        path,
        id,
        vector,
        record.getVectorsCount() == 0
            ? Optional.empty()
            : Optional.of(VectorMessages.read(record.getVectorsMap(), checks, path)),
        record.getText().isEmpty() ? Optional.empty() : Optional.of(record.getText()),
        metadata(record.hasMetadata(), record.getMetadata(), record.getMetadataJson(), path),
        checks.condition(
            record.getIfAbsent(),
            record.getIfPresent(),
            stamp(record.getIfVersion(), Checks.under(path, "if_version")),
            path),
        VectorMessages.passages(record.getPassagesList(), checks, path),
        record.getEmbedLater());
  }

  /** Metadata in either form; empty where there is none. */
  byte[] metadata(boolean hasStruct, Struct struct, String json, String path) {
    if (!json.isEmpty()) {
      String field = Checks.under(path, "metadata_json");
      if (hasStruct) {
        throw Checks.invalid("metadata and metadata_json exclude each other", field);
      }
      return checks.metadata(json.getBytes(StandardCharsets.UTF_8), field);
    }
    String field = Checks.under(path, "metadata");
    return hasStruct ? checks.metadata(Structs.json(struct, field), field) : new byte[0];
  }

  /** What a patch does with metadata; a message without metadata has an empty object. */
  MetadataEdit edit(boolean replace, String at, List<String> remove, String path) {
    return checks.edit(
        /* hasMetadata= */ true,
        replace,
        Optional.of(at).filter(text -> !text.isEmpty()),
        remove,
        path);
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

  static List<Warning> warnings(List<io.vecraft.common.error.Warning> warnings, String sql) {
    if (warnings.isEmpty()) {
      return List.of();
    }
    return warnings.stream()
        .map(w ->
            Warning.newBuilder()
                .setCode(w.code())
                .setField(filterField(w.field(), sql))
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

  /** The moment of a read of the past. */
  static long asOf(long value) {
    return StampText.moment(stamp(value, "as_of"), "as_of");
  }
}
