package io.vecraft.edge.body;

import io.vecraft.edge.call.CollectionParams;
import io.vecraft.edge.json.Fields;
import io.vecraft.edge.json.JsonIn;
import java.nio.charset.StandardCharsets;

/** Definitions of collections and changes of them. */
public final class CollectionBody {
  private static final String[] NAMES = {
    "dimension",
    "metric",
    "shards",
    "schema",
    "time_travel_window_s",
    "index",
    "embedding",
    "replicas",
    "pool"
  };
  static final Fields FIELDS = Fields.of("CollectionRequest", NAMES);
  // The same names, so that a change of what is fixed is told as such.
  static final Fields CHANGE_FIELDS = Fields.of("CollectionChange", NAMES);
  static final Fields INDEX_FIELDS =
      Fields.of("IndexSettings", "m", "ef_construction", "quantization", "layout");

  private final Bodies bodies;

  public CollectionBody(Bodies bodies) {
    this.bodies = bodies;
  }

  public CollectionParams definition(byte[] body) {
    return bodies.read(body, in -> read(in, FIELDS, false));
  }

  public CollectionParams change(byte[] body) {
    return bodies.read(body, in -> read(in, CHANGE_FIELDS, true));
  }

  private CollectionParams read(JsonIn in, Fields fields, boolean change) {
    var params = new CollectionParams(bodies.checks());
    in.object(fields);
    for (int field = in.field(); field >= 0; field = in.field()) {
      String path = in.path();
      boolean changes = (field >= 3 && field <= 5) || field >= 7;
      if (change && !changes) {
        throw CollectionParams.fixed(path);
      }
      switch (field) {
        case 0 -> params.dimension(any(in), path);
        case 1 -> params.metric(in.text(), path);
        case 2 -> params.shards(any(in), path);
        case 3 -> schema(in, params);
        case 4 -> params.timeTravelWindowS(any(in), path);
        case 5 -> index(in, params, change);
        case 6 -> params.embedding(new String(in.rawObject(), StandardCharsets.UTF_8));
        case 7 -> params.replicas(any(in), path);
        case 8 -> params.pool(in.text(), path);
        default -> throw new IllegalStateException("field " + field);
      }
    }
    return params;
  }

  private static void schema(JsonIn in, CollectionParams params) {
    in.openObject();
    while (in.name()) {
      String name = in.currentName();
      in.value();
      params.schema(name, in.text(), in.path());
    }
  }

  private static void index(JsonIn in, CollectionParams params, boolean change) {
    in.object(INDEX_FIELDS);
    for (int field = in.field(); field >= 0; field = in.field()) {
      String path = in.path();
      if (change && field != 1 && field != 3) {
        throw CollectionParams.fixed(path);
      }
      switch (field) {
        case 0 -> params.m(any(in), path);
        case 1 -> params.efConstruction(any(in), path);
        case 2 -> params.quantization(in.text(), path);
        case 3 -> params.layout(in.text(), path);
        default -> throw new IllegalStateException("field " + field);
      }
    }
  }

  private static long any(JsonIn in) {
    return in.integer(Long.MIN_VALUE, Long.MAX_VALUE);
  }
}
