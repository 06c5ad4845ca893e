package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.MediaType;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.response.Formats;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.ResponseTable;
import io.vecraft.edge.response.VectorJson;
import io.vecraft.edge.response.Written;
import io.vecraft.proto.journal.NamedVector;
import java.util.List;

/**
 * Gives the answers of reads and of writes their common headers and fields. Safe for concurrent
 * use.
 */
public final class Writers {
  private final SessionTokens tokens;

  public Writers(SessionTokens tokens) {
    this.tokens = tokens;
  }

  /** The answer to a read: status 200 and the headers that tell how fresh it is. */
  public Answer read(JsonOut out, ConsistencyInfo info) {
    return withFreshness(Answer.json(200, out), info, tokens.encode(info.sessionStamp()));
  }

  static Answer withFreshness(Answer answer, ConsistencyInfo info, String token) {
    return answer
        .header(HeaderNames.SESSION_TOKEN, token)
        .header(
            HeaderNames.ACTUAL_STALENESS_MS, Long.toString(Formats.staleness(info.stalenessMs())))
        .header(HeaderNames.INDEX_VERSION_USED, Long.toString(info.indexVersion()))
        .header(HeaderNames.CONSISTENCY_ACHIEVED, ReadParams.name(info.levelAchieved()))
        .header(HeaderNames.CACHE_HIT, Boolean.toString(info.cacheHit()));
  }

  /** The result of a write, after which the caller's session is at {@code sessionStamp}. */
  <T> Written<T> result(Exchange x, T value, long stamp, long sessionStamp) {
    return new Written<>(value, x.call(), stamp, tokens.encode(sessionStamp));
  }

  static <T> Answer written(int status, ResponseTable<Written<T>> table, Written<T> result) {
    return Answer.json(status, table, result)
        .header(HeaderNames.SESSION_TOKEN, result.sessionToken());
  }

  /** The metrics, in the format that the request accepts. */
  public static Answer metrics(Exchange x, Metrics metrics) {
    String type = Metrics.contentType(x.headers().get(HttpHeaderNames.ACCEPT, ""));
    return Answer.of(200, MediaType.parse(type), HttpData.ofUtf8(metrics.text(type)));
  }

  static void consistency(JsonOut out, ConsistencyInfo info) {
    Found.CONSISTENCY.write(out.name("consistency_info"), info);
  }

  /** The field {@code warnings}, where there are any. */
  public static void warnings(JsonOut out, List<Warning> warnings) {
    if (!warnings.isEmpty()) {
      Found.WARNINGS.write(out.name("warnings"), warnings);
    }
  }

  /** The field {@code vectors} of a record, where it has named ones. */
  static void vectors(JsonOut out, List<NamedVector> vectors) {
    if (!vectors.isEmpty()) {
      vectorsByName(out.name("vectors"), vectors);
    }
  }

  static void vectorsByName(JsonOut out, List<NamedVector> vectors) {
    VectorJson.byName(out, vectors);
  }
}
