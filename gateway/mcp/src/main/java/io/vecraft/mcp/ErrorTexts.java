package io.vecraft.mcp;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.Tenants;

/** An error as a model reads it: its code, the argument, the reason, and what to do. */
final class ErrorTexts {
  private static final int REASON_CHARS = 2_000;

  private ErrorTexts() {}

  static String of(VecraftException e) {
    String argument = e.field().map(field -> " in " + argument(field)).orElse("");
    String reason =
        e.reason()
            .replace("in the header " + Tenants.HEADER, "in the argument tenant")
            .replaceFirst("; retry( it)? with the same request id.*", "");
    if (reason.length() > REASON_CHARS) {
      reason = reason.substring(0, REASON_CHARS) + "...";
    }
    return (e.code().code() + argument + ": " + reason + ". " + advice(e)).strip();
  }

  /** The name that a field of REST has in the tools. */
  private static String argument(String field) {
    return Arguments.shown(
        field
            .replaceFirst("^filters", "filter")
            .replaceFirst("^vectors\\[", "documents[")
            .replace(Tenants.HEADER, "tenant"));
  }

  private static String advice(VecraftException e) {
    return switch (e.code()) {
      case COLLECTION_NOT_FOUND -> "list_collections shows the names.";
      case INVALID_FILTER -> "A valid filter is: year >= 2020 AND tag IN ('a', 'b')";
      case DIMENSION_MISMATCH, SCHEMA_VIOLATION, COLLECTION_EXISTS, SNAPSHOT_EXPIRED ->
          "describe_collection shows the definition.";
      case RERANK_UNAVAILABLE -> "The search works without rerank.";
      case PERMISSION_DENIED, QUOTA_EXCEEDED -> "Repeating the call does not help.";
      case OUTCOME_UNKNOWN, DEADLINE_EXCEEDED ->
          "A write may have been applied: read the records before you repeat it.";
      default -> "";
    };
  }
}
