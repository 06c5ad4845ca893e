package io.vecraft.edge.search;

import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The fields of a request that the places of its trees were made of. The gateway notes them while
 * it builds or completes the trees, so that errors and warnings name what the client has sent.
 */
final class RequestFields {
  private final Map<String, String> byPlace = new HashMap<>();

  /** Notes the field of a place, and of all places within it that have none of their own. */
  RequestFields made(String place, String field) {
    byPlace.put(place, field);
    return this;
  }

  /** The field of a place; the place itself if the client has written it. */
  String of(String place) {
    for (int end = place.length(); end > 0; end--) {
      if (end == place.length() || place.charAt(end) == '.' || place.charAt(end) == '[') {
        String field = byPlace.get(place.substring(0, end));
        if (field != null) {
          return field;
        }
      }
    }
    return place;
  }

  /** Blocks. The function turns a place in the trees into a field of the request. */
  static QueryAnswer read(QueryProcessor query, QuerySpec spec, UnaryOperator<String> field) {
    try {
      return named(query.read(spec), field);
    } catch (VecraftException e) {
      throw e.field().isPresent() ? e.about(field.apply(e.field().get())) : e;
    }
  }

  /** The same for an answer that exists already. */
  static QueryAnswer named(QueryAnswer answer, UnaryOperator<String> field) {
    if (answer.warnings().isEmpty()) {
      return answer;
    }
    List<Warning> warnings =
        answer.warnings().stream()
            .map(w -> new Warning(w.code(), field.apply(w.field()), w.message()))
            .distinct()
            .toList();
    return new QueryAnswer(answer.pages(), answer.consistency(), answer.tookMicros(), warnings);
  }
}
