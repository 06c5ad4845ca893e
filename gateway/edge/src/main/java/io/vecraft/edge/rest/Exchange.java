package io.vecraft.edge.rest;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.limits.Limit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One request of the REST interface, as its handler sees it.
 *
 * @param call who calls, and until when
 * @param headers of the request
 * @param parameters the variable segments of the path
 * @param query parameters, of which those that the route knows appear once
 */
public record Exchange(
    Call call, RequestHeaders headers, List<String> parameters, QueryParams query) {

  /** The query of a request, refused when it has what the route does not know. */
  static QueryParams query(Route route, @Nullable String text, Dialect dialect) {
    if (text == null || text.isEmpty()) {
      return QueryParams.of();
    }
    QueryParams query = QueryParams.fromQueryString(text);
    for (String name : query.names()) {
      if (!route.query().contains(name)) {
        if (dialect.takesUnknownParameters()) {
          continue;
        }
        throw new VecraftException(
            ErrorCode.UNKNOWN_FIELD,
            "unknown query parameter"
                + (route.query().isEmpty()
                    ? ""
                    : "; known are " + String.join(", ", route.query())),
            name.length() > 64 ? name.substring(0, 64) : name);
      }
      if (query.getAll(name).size() > 1) {
        throw Checks.invalid("duplicate query parameter", name);
      }
    }
    return query;
  }

  /** Lets the audit log have the request of a read; one without a body is its target. */
  void noteBody(byte[] body) {
    call.audit()
        .request(
            () -> body.length == 0 ? headers.path() : new String(body, StandardCharsets.UTF_8));
  }

  public String parameter(int position) {
    return parameters.get(position);
  }

  public Optional<String> queryText(String name) {
    return Optional.ofNullable(query.get(name));
  }

  /** A query parameter that is true or false; false if it is missing. */
  boolean queryFlag(String name) {
    return switch (queryText(name).orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw Checks.invalid("true or false is needed", name);
    };
  }

  /** The size of a page that the query asks for. */
  int limit(Checks checks) {
    return queryNumber("limit")
        .map(n -> checks.positive(Limit.PAGE, n, "limit"))
        .orElse(Checks.DEFAULT_LIMIT);
  }

  /** A whole number in the query, 0 or more. */
  public Optional<Long> queryNumber(String name) {
    return queryText(name).map(text -> number(text, name));
  }

  private static long number(String text, String name) {
    try {
      boolean digits = !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
      if (digits) {
        return Long.parseLong(text);
      }
    } catch (NumberFormatException e) {
      throw Checks.invalid("the number is too large", name);
    }
    throw Checks.invalid("a whole number, 0 or more, is needed", name);
  }

  /** A reading as the body asks for it, completed from headers and query. */
  ReadParams read(ReadParams read) {
    queryText("as_of").ifPresent(text -> read.asOf(StampText.parse(text, "as_of")));
    read.headers(headers);
    return read;
  }
}
