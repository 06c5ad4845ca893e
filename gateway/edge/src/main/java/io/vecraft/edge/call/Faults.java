package io.vecraft.edge.call;

import com.linecorp.armeria.common.ShuttingDownException;
import com.linecorp.armeria.common.util.Exceptions;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error that a client gets for a throwable. */
public final class Faults {
  private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

  private Faults() {}

  /**
   * The error of a throwable. An unexpected one is logged with the request's id and returned
   * without its details.
   *
   * @param mayHaveWritten whether the request may have reached the journal
   */
  public static VecraftException of(Throwable thrown, boolean mayHaveWritten, String requestId) {
    Throwable cause = Waits.cause(thrown);
    if (cause instanceof VecraftException e) {
      return known(e);
    }
    // A server that stops ends the requests that outlast its drain, and a client may disconnect.
    if (!(cause instanceof ShuttingDownException) && !Exceptions.isStreamCancelling(cause)) {
      LOG.atError().addKeyValue("request_id", requestId).setCause(cause).log("unexpected failure");
    }
    return mayHaveWritten
        ? new VecraftException(
            ErrorCode.OUTCOME_UNKNOWN,
            "the request failed and may have been applied; retry it with the same request id")
        : new VecraftException(ErrorCode.UNAVAILABLE, "the request failed and was not applied");
  }

  /** Replaces codes that have a meaning only between our own processes. */
  private static VecraftException known(VecraftException e) {
    return switch (e.code()) {
      case MOVED, NOT_LEADER ->
          new VecraftException(ErrorCode.UNAVAILABLE, "the data is moving; try again");
      default -> e;
    };
  }
}
