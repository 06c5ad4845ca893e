package io.vecraft.qdrant.rest;

import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;
import static io.vecraft.edge.auth.Endpoint.DELETE_RECORDS;
import static io.vecraft.edge.auth.Endpoint.PATCH_RECORD;
import static io.vecraft.edge.auth.Endpoint.UPSERT;
import static io.vecraft.edge.auth.Endpoint.WRITE_BATCH;

import io.vecraft.edge.rest.Route;
import io.vecraft.qdrant.WriteCalls;
import io.vecraft.qdrant.rest.Envelopes.At;
import java.util.List;

/** Writes of points, payloads and vectors. */
record WriteRoutes(WriteCalls calls, Envelopes make, Versions versions) {
  private static final String POINTS = Envelopes.COLLECTION + "/points";

  List<Route> routes() {
    return List.of(
        make.withBody(
            new At(PUT, POINTS, UPSERT),
            WriteForms.UPSERT,
            (c, request, out) -> versions.result(out, calls.upsert(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/delete", DELETE_RECORDS),
            WriteForms.DELETE,
            (c, request, out) -> versions.result(out, calls.delete(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/payload", PATCH_RECORD),
            WriteForms.SET_PAYLOAD,
            (c, request, out) -> versions.result(out, calls.setPayload(c, request.build()))),
        make.withBody(
            new At(PUT, POINTS + "/payload", PATCH_RECORD),
            WriteForms.SET_PAYLOAD,
            (c, request, out) -> versions.result(out, calls.overwritePayload(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/payload/delete", PATCH_RECORD),
            WriteForms.DELETE_PAYLOAD,
            (c, request, out) -> versions.result(out, calls.deletePayload(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/payload/clear", PATCH_RECORD),
            WriteForms.CLEAR_PAYLOAD,
            (c, request, out) -> versions.result(out, calls.clearPayload(c, request.build()))),
        make.withBody(
            new At(PUT, POINTS + "/vectors", PATCH_RECORD),
            WriteForms.UPDATE_VECTORS,
            (c, request, out) -> versions.result(out, calls.updateVectors(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/vectors/delete", PATCH_RECORD),
            WriteForms.DELETE_VECTORS,
            (c, request, out) -> versions.result(out, calls.deleteVectors(c, request.build()))),
        make.withBody(
            new At(POST, POINTS + "/batch", WRITE_BATCH),
            WriteForms.BATCH,
            (c, request, out) -> versions.results(out, calls.batch(c, request.build()))));
  }
}
