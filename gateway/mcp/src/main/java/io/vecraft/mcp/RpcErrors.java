package io.vecraft.mcp;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.rest.Answer;
import io.vecraft.edge.rest.Dialect;

/** Refusals of a whole request in the form of JSON-RPC. Clients show no reason in another form. */
final class RpcErrors implements Dialect {
  @Override
  public Answer error(VecraftException e, String requestId, long nanos) {
    int status = e.code().httpStatus();
    JsonOut out = new JsonOut().object().text("jsonrpc", "2.0").name("id").nothing();
    out.object("error")
        .number("code", status < 500 ? Envelope.INVALID_REQUEST : Envelope.INTERNAL_ERROR);
    out.text("message", e.field().map(field -> field + ": ").orElse("") + e.reason());
    out.object("data").text("code", e.code().code()).text("request_id", requestId);
    return Answer.error(status, out.endObject().endObject().endObject(), e.retryAfterS());
  }

  @Override
  public VecraftException noSuchPath() {
    return new VecraftException(ErrorCode.NOT_FOUND, "the endpoint is " + McpFace.PATH);
  }
}
