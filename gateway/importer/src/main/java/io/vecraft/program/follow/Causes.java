package io.vecraft.program.follow;

import io.vecraft.program.rest.ApiException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Decides what a failure is blamed on, and words it. The words are stored and logged, where no
 * erasure of a record reaches them, so they never quote a value of a row.
 */
final class Causes {
  static final String EMBEDDING_UNAVAILABLE = "embedding_unavailable";
  static final String RATE_LIMITED = "rate_limited";

  /** Classes of SQLSTATE: cardinality, data, constraints, limits, and errors in functions. */
  private static final Pattern OF_ROW = Pattern.compile("(21|22|23|54|2F|38|39|P0)...");

  /** Those of a stream that would come again: data, missing objects, limits, internal errors. */
  private static final Pattern LASTING = Pattern.compile("(22|54|XX)...|42704|58P01");

  private static final Pattern STATUS = Pattern.compile("HTTP status \\d+");

  private Causes() {}

  static boolean isOfRow(SQLException failure) {
    return OF_ROW.matcher(String.valueOf(failure.getSQLState())).matches();
  }

  static boolean lasts(SQLException ofStream) {
    return LASTING.matcher(String.valueOf(ofStream.getSQLState())).matches();
  }

  /** The lines after the first have details, which may be values. */
  static String message(SQLException failure) {
    if (!isOfRow(failure)) {
      return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
    String what =
        switch (failure.getSQLState()) {
          case "22021", "22P05" -> "a text has a byte without a form in UTF-8";
          default -> "a value cannot be read, or makes --where fail";
        };
    return what
        + " (SQLSTATE "
        + failure.getSQLState()
        + "; the log of PostgreSQL has the message)";
  }

  /** A revoked key or a missing model is an invalid argument too, but no fault of a row. */
  static boolean isOfEmbedding(ApiException failure) {
    return failure
        .field()
        .map(Set.of("embedding", "url", "api_key_ref")::contains)
        .orElse(
            failure.code().equals(EMBEDDING_UNAVAILABLE)
                || String.valueOf(failure.getMessage()).startsWith("model "));
  }

  /** Empty if no row of the request has caused it. */
  static Optional<Refusal> ofRow(ApiException failure) {
    String message = String.valueOf(failure.getMessage());
    String path = failure.field().orElse("");
    // Below a column, the names are those in a JSON value.
    String field =
        path.replaceFirst("^operations\\[0]\\.\\w+\\[0]\\.?", "")
            .replaceFirst("(?s)^(metadata\\.[^.\\[]*).*", "$1");
    if (path.equals(Rows.TEXT)
        || (field.equals(Rows.TEXT) && failure.code().equals("invalid_vector"))) {
      String answer =
          STATUS
              .matcher(message)
              .results()
              .map(MatchResult::group)
              .findFirst()
              .orElse(failure.code());
      return Optional.of(new Refusal(Refusal.Kind.TEXT, "the text cannot be embedded: " + answer));
    }
    String where = field.isEmpty() ? "" : " (" + field + ")";
    return switch (failure.code()) {
      case "quota_exceeded" -> Optional.of(new Refusal(Refusal.Kind.QUOTA, message));
      case "dimension_mismatch", "limit_exceeded", "body_too_large" ->
          Optional.of(Refusal.unfit(message + where));
      case "schema_violation" ->
          Optional.of(Refusal.unfit("a value is not of the type that the schema declares" + where));
      case "invalid_vector" ->
          Optional.of(
              Refusal.unfit(
                  "a vector has a number that is too large or not finite, or a length that the metric does not take"
                      + where));
      case "invalid_argument", "malformed_json" ->
          Optional.of(Refusal.unfit("no record can have such a value" + where));
      default -> Optional.empty();
    };
  }
}
