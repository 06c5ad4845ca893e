package io.vecraft.journal.api;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.Failure;
import java.util.Optional;

/**
 * Errors between our own processes: the gRPC status of the code, and the code itself, message and
 * field in a trailer.
 */
public final class WireErrors {
  private static final Metadata.Key<Failure> FAILURE =
      Metadata.Key.of(
          "vecraft-failure-bin", ProtoUtils.metadataMarshaller(Failure.getDefaultInstance()));

  private WireErrors() {}

  /** An error as gRPC carries it. */
  public static StatusRuntimeException toGrpc(VecraftException error) {
    var trailers = new Metadata();
    trailers.put(
        FAILURE,
        Failure.newBuilder()
            .setCode(error.code().code())
            .setMessage(error.reason())
            .setField(error.field().orElse(""))
            .build());
    return Status.Code.valueOf(error.code().grpcStatus())
        .toStatus()
        .withDescription(error.reason())
        .asRuntimeException(trailers);
  }

  /** The error that the other side sent; empty if the transport failed before it could. */
  public static Optional<VecraftException> fromGrpc(Throwable error) {
    Metadata trailers =
        switch (error) {
          case StatusRuntimeException e -> e.getTrailers();
          case StatusException e -> e.getTrailers();
          default -> null;
        };
    Failure failure = trailers == null ? null : trailers.get(FAILURE);
    return Optional.ofNullable(failure)
        .map(f -> new VecraftException(ErrorCode.of(f.getCode()), f.getMessage(), f.getField()));
  }

  /**
   * The error of a failed call that changes nothing: the one that the other side sent. Where the
   * transport failed before it could, the gRPC status decides, {@code unavailable} for most.
   *
   * @param peer the process that was called, for the message
   */
  public static VecraftException ofRead(StatusRuntimeException failure, String peer) {
    Status status = failure.getStatus();
    // This process has ended the call itself.
    if (status.getCause() instanceof VecraftException own) {
      return own;
    }
    return fromGrpc(failure)
        .or(() -> tooLarge(status, peer))
        .orElseGet(() ->
            switch (status.getCode()) {
              case DEADLINE_EXCEEDED ->
                  new VecraftException(
                      ErrorCode.DEADLINE_EXCEEDED, "the deadline passed while asking " + peer);
              case INVALID_ARGUMENT ->
                  new VecraftException(
                      ErrorCode.INVALID_ARGUMENT, peer + ": " + status.getDescription());
              default ->
                  new VecraftException(ErrorCode.UNAVAILABLE, peer + " did not answer: " + status);
            });
  }

  /**
   * The error of a failed call whose callers tell two cases apart only: the error that the other
   * side sent, or that the call failed.
   *
   * @param ifBroken the code when the transport failed. With {@code outcome_unknown} a message that
   *     is too large has this code as well: the answer may have been the one that was too large.
   */
  public static VecraftException ofCall(Throwable failure, String peer, ErrorCode ifBroken) {
    return fromGrpc(failure)
        .or(() ->
            ifBroken == ErrorCode.OUTCOME_UNKNOWN
                ? Optional.empty()
                : tooLarge(Status.fromThrowable(failure), peer))
        .orElseGet(() -> new VecraftException(ifBroken, peer + " did not answer: " + failure));
  }

  private static Optional<VecraftException> tooLarge(Status status, String peer) {
    // A connection that is closed for too many pings has the same status, and is tried again.
    boolean isTooLarge =
        status.getCode() == Status.Code.RESOURCE_EXHAUSTED
            && !String.valueOf(status.getDescription()).contains("HTTP/2 error code");
    return isTooLarge
        ? Optional.of(
            new VecraftException(
                ErrorCode.LIMIT_EXCEEDED,
                "a message of or to %s is too large: %s".formatted(peer, status.getDescription())))
        : Optional.empty();
  }
}
