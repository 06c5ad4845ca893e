package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far an erasure has come.
 *
 * @param state {@code running}, {@code blocked} or {@code done}
 * @param records that existed when it began
 * @param outside copies that the server knows of and cannot reach
 */
public record Erasure(
    String id,
    String state,
    String collection,
    long records,
    List<Place> places,
    List<String> outside,
    List<ResponseWarning> warnings) {

  static final String PATH = "/v1/erasures";

  /**
   * One of {@code reads}, {@code shards}, {@code journal} and {@code archive}.
   *
   * @param state {@code waiting}, {@code blocked} or {@code clean}
   * @param until it is not clean before
   */
  public record Place(String place, String state, Optional<Instant> until, String detail) {}

  /** Whether no file of the database or its archive holds the contents. */
  public boolean isDone() {
    return state.equals("done");
  }

  static Erasure of(JsonNode erasure) {
    List<Place> places = new ArrayList<>();
    for (JsonNode place : erasure.required("places")) {
      places.add(
          new Place(
              Answer.text(place, "place"),
              Answer.text(place, "state"),
              Optional.ofNullable(place.path("until").textValue()).map(Instant::parse),
              place.path("detail").asText("")));
    }
    List<String> outside = new ArrayList<>();
    erasure.path("outside").forEach(copy -> outside.add(copy.asText()));
    return new Erasure(
        Answer.text(erasure, "id"),
        Answer.text(erasure, "state"),
        Answer.text(erasure, "collection"),
        erasure.path("records").asLong(),
        List.copyOf(places),
        List.copyOf(outside),
        ResponseWarning.of(erasure));
  }
}
