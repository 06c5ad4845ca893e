package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.REQUEST_ID;
import static io.vecraft.edge.response.Formats.SOME_TEXT;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.body.Schemas;
import java.util.List;
import java.util.stream.Collectors;

/** Errors, health and readiness. */
public final class StatusResponses {
  /** The error of a request. */
  public record Failed(VecraftException error, String requestId) {}

  /** The checks of readiness that fail. */
  public record Readiness(List<Health.Failure> failing, String requestId) {
    private Failed error() {
      String names = failing.stream().map(Health.Failure::name).collect(Collectors.joining(", "));
      return new Failed(
          new VecraftException(ErrorCode.NOT_READY, "not ready: " + names), requestId);
    }
  }

  private static final ResponseTable<Failed> DETAILS =
      new ResponseTable<Failed>()
          .field("code", TEXT.as("ErrorCode"), f -> f.error.code().code())
          .field("message", SOME_TEXT, f -> f.error.reason())
          .optional(
              "field",
              TEXT.about("Path of the field, or name of the header, that the error is about"),
              f -> f.error.field())
          .ifAny(
              "progress",
              BOOL.about(
                  "Present if texts were embedded before the time ran out: repeat the request, which"
                      + " continues there"),
              f -> f.error.hasProgress())
          .ifAny(
              "embedded",
              Formats.COUNT.about("The passages, or whole texts, that this attempt has embedded"),
              f -> f.error.embedded())
          .field("request_id", REQUEST_ID, Failed::requestId);

  public static final ResponseTable<Failed> ERROR =
      new ResponseTable<Failed>("Error")
          .field("error", object(DETAILS), failed -> failed)
          .keyword(
              "example",
              new Schemas.Json(
                  """
                  {"error": {"code": "dimension_mismatch",
                    "message": "vector has 3 dimensions, collection docs has 384",
                    "field": "vectors[0].vector", "request_id": "0192f6c0-7d4a-7000-8000-0123456789ab"}}
                  """));

  public static final ResponseTable<Health> HEALTH =
      new ResponseTable<Health>("Health").constant("status", "ok");

  private static final ResponseTable<Health.Failure> CHECK =
      new ResponseTable<Health.Failure>()
          .field("check", TEXT, Health.Failure::name)
          .field("problem", TEXT, Health.Failure::problem);

  public static final ResponseTable<Readiness> READINESS =
      new ResponseTable<Readiness>("Readiness")
          .field(
              "status",
              choice("ready", "not_ready"),
              r -> r.failing.isEmpty() ? "ready" : "not_ready")
          .field("failing", list(CHECK), Readiness::failing)
          .field("error", object(DETAILS), Readiness::error)
          .when(r -> !r.failing.isEmpty());

  private StatusResponses() {}
}
