package io.vecraft.qdrant.rest;

import com.google.common.primitives.Longs;
import com.linecorp.armeria.common.QueryParams;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.rest.Answer;
import io.vecraft.edge.rest.Dialect;
import io.vecraft.qdrant.QdrantCall;
import io.vecraft.qdrant.QdrantErrors;
import org.jspecify.annotations.Nullable;

/** Qdrant's form of errors, what it tolerates in a URL, and its parameter {@code timeout}. */
record QdrantDialect(Limits limits) implements Dialect {
  @Override
  public Answer error(VecraftException e, String requestId, long nanos) {
    QdrantErrors.Told told = QdrantErrors.told(e);
    JsonOut out = new JsonOut().object().object("status").text("error", told.text()).endObject();
    return Answer.error(told.httpStatus(), Envelopes.end(out, nanos), e.retryAfterS());
  }

  @Override
  public VecraftException noSuchPath() {
    return new VecraftException(
        ErrorCode.NOT_FOUND,
        "no such path in Qdrant's API; Vecraft's own API is on the port of --port");
  }

  @Override
  public String routed(String path) {
    int end = path.length();
    while (end > 1 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  @Override
  public boolean isNative() {
    return false;
  }

  @Override
  public boolean takesUnknownParameters() {
    return true;
  }

  @Override
  public long timeoutMs(@Nullable String query, long usualMs) {
    if (query == null || !query.contains("timeout=")) {
      return usualMs;
    }
    // The handler reports a value that is not valid.
    Long seconds = Longs.tryParse(QueryParams.fromQueryString(query).get("timeout", ""));
    return seconds == null || seconds < 1 ? usualMs : QdrantCall.timeoutMs(seconds, limits);
  }
}
