package io.vecraft.edge.body;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import java.util.function.BiFunction;

/** Reads bodies within the limits of one server. Safe for concurrent use. */
public final class Bodies {
  private final JsonIn.Factory json;
  private final Checks checks;
  private final BiFunction<Integer, String, VecraftException> tooManyDimensions;

  public Bodies(Checks checks) {
    this.checks = checks;
    Limits limits = checks.limits();
    this.json =
        new JsonIn.Factory(
            limits.getInt(Limit.JSON_DEPTH),
            (int)
                Math.max(
                    Math.max(limits.get(Limit.TEXT_BYTES), limits.get(Limit.FILTER_BYTES)),
                    limits.get(Limit.METADATA_BYTES)));
    this.tooManyDimensions =
        (n, path) -> limits.exceeded(Limit.DIMENSION, Integer.toString(n), path);
  }

  public Checks checks() {
    return checks;
  }

  /** A reader that stands on the first token of a body. */
  public JsonIn open(byte[] body) {
    return json.read(body);
  }

  /** Reads a whole body; returns {@code params}. */
  <P> P read(byte[] body, Table<P> table, P params) {
    try (JsonIn in = open(body)) {
      table.read(in, this, params);
      in.end();
      return params;
    }
  }

  /**
   * Refuses a list that is too long while it is read, with the number of all that it has.
   *
   * @param read how many elements were read, the one that the reader stands on included
   */
  public void bounded(JsonIn in, Limit limit, int read, String field) {
    if (read > checks.limits().get(limit)) {
      checks.limits().check(limit, (long) read + in.rest(), field);
    }
  }

  /** A vector within the limit: an array of numbers, or packed into a text. */
  float[] vector(JsonIn in) {
    int most = checks.limits().getInt(Limit.DIMENSION);
    float[] read =
        in.isText() ? in.packedFloats(most, tooManyDimensions) : in.floats(most, tooManyDimensions);
    return checks.vector(read, in.path());
  }
}
