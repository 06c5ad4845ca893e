package io.vecraft.qdrant;

import com.linecorp.armeria.common.RequestHeaders;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.proto.query.QueryPage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One call of Qdrant's API, and what its answer reports in headers. For one thread at a time. */
public final class QdrantCall {
  /** About what a point takes in memory and in an answer, apart from its record. */
  private static final int POINT_BYTES = 160;

  /** A batch may repeat a mistake in each of its points. */
  private static final int WARNINGS_MAX = 10;

  private final RequestHeaders headers;
  private Call call;
  private Optional<ConsistencyInfo> consistency = Optional.empty();
  private long sessionStamp;
  private long answerBytes;

  public QdrantCall(Call call, RequestHeaders headers) {
    this.call = call;
    this.headers = headers;
    this.sessionStamp = call.sessionStamp();
  }

  /** The time of a request whose {@code timeout} is that unsigned number, within the limit. */
  public static long timeoutMs(long seconds, Limits limits) {
    long most = limits.get(Limit.TIMEOUT_MS);
    return seconds < 0 ? most : Math.min(most, TimeUnit.SECONDS.toMillis(seconds));
  }

  /** That of its last read. */
  public Optional<ConsistencyInfo> consistency() {
    return consistency;
  }

  /** What the session's next token holds; 0 for nothing. */
  public long sessionStamp() {
    return sessionStamp;
  }

  /** As the call services take it. */
  public Call call() {
    return call;
  }

  /** Warns that a part of the request has no effect, or not all of it. */
  public void ignores(String field, String reason) {
    if (call.warnings().all().size() < WARNINGS_MAX) {
      call.warnings().add(new Warning(Warning.IGNORED, field, field + ": " + reason));
    }
  }

  RequestHeaders headers() {
    return headers;
  }

  /** Takes the request's {@code timeout} as the deadline, if it has one. */
  void within(boolean given, long seconds, Limits limits) {
    if (!given) {
      return;
    }
    int positive = Counts.positive(true, seconds, 0, "timeout");
    call = call.until(Deadline.afterMillis(timeoutMs(positive, limits)));
  }

  /** The call sees, and comes after, everything up to the stamp. */
  void after(long stamp) {
    if (stamp > call.sessionStamp()) {
      call = call.inSession(stamp);
    }
    sessionStamp = Math.max(sessionStamp, stamp);
  }

  /** Counts a page that is kept for the answer, which is no larger than a body may be. */
  void keeps(QueryPage page, Limits limits) {
    answerBytes += page.getSerializedSize() + (long) POINT_BYTES * page.getHitsCount();
    if (answerBytes > limits.get(Limit.BODY_BYTES)) {
      throw limits.exceeded(
          Limit.BODY_BYTES,
          answerBytes + " (of the answer; ask for fewer points at a time)",
          "limit");
    }
  }

  void hasRead(ConsistencyInfo info) {
    consistency = Optional.of(info);
    sessionStamp = Math.max(sessionStamp, info.sessionStamp());
  }
}
