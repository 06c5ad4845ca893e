package io.vecraft.qdrant.rest;

import io.qdrant.client.grpc.Points.UpdateResult;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.journal.clock.Stamp;
import java.util.List;

/**
 * How timestamps appear as the version of a hit and as the id of an operation.
 *
 * @param small whether they lack the slot of their clock, so that they stay below 2^53 until 2109
 */
record Versions(boolean small) {
  long of(long stamp) {
    return small ? stamp >>> Stamp.SLOT_BITS : stamp;
  }

  void result(JsonOut out, UpdateResult result) {
    MessageJson.write(
        out,
        result.hasOperationId()
            ? result.toBuilder().setOperationId(of(result.getOperationId())).build()
            : result);
  }

  void results(JsonOut out, List<UpdateResult> results) {
    out.array();
    results.forEach(result -> result(out, result));
    out.endArray();
  }
}
