package io.vecraft.edge.response;

import com.google.common.primitives.Floats;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.proto.journal.NamedVector;
import java.util.List;

/** Named vectors as JSON. */
public final class VectorJson {
  private VectorJson() {}

  public static void byName(JsonOut out, List<NamedVector> vectors) {
    out.object();
    for (NamedVector vector : vectors) {
      out.name(vector.getName());
      if (vector.hasSparse()) {
        out.object().array("indices");
        vector.getSparse().getIndicesList().forEach(i -> out.number(Integer.toUnsignedLong(i)));
        out.endArray()
            .floats("values", Floats.toArray(vector.getSparse().getValuesList()))
            .endObject();
      } else if (vector.getMultiCount() > 0) {
        out.array();
        vector.getMultiList().forEach(out::floats);
        out.endArray();
      } else {
        out.floats(vector.getDense());
      }
    }
    out.endObject();
  }
}
