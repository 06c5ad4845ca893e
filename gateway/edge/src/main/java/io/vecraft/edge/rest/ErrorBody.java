package io.vecraft.edge.rest;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.response.StatusResponses;

/** Errors as Vecraft's own REST API reports them. */
final class ErrorBody implements Dialect {
  @Override
  public Answer error(VecraftException e, String requestId, long nanos) {
    var failed = new StatusResponses.Failed(e, requestId);
    return Answer.error(e.code().httpStatus(), StatusResponses.ERROR.json(failed), e.retryAfterS());
  }

  @Override
  public VecraftException noSuchPath() {
    return new VecraftException(
        ErrorCode.NOT_FOUND, "not found: no such path; GET /openapi.json lists all");
  }
}
