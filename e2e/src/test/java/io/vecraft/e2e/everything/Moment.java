package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * What a read asks to see.
 *
 * @param level its consistency level
 * @param asOf a timestamp of the past, or 0 for the present
 */
public record Moment(String level, long asOf) {
  public static final Moment STRONG = new Moment("strong", 0);

  public static Moment at(long stamp) {
    return new Moment("eventual", stamp);
  }

  /** The moment that an answer shows. */
  public static Moment of(JsonNode answer) {
    return at(answer.requiredAt("/consistency_info/as_of").asLong());
  }
}
