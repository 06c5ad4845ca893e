package io.vecraft.qdrant.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PATCH;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;
import static io.vecraft.edge.auth.Endpoint.ALTER_COLLECTION;
import static io.vecraft.edge.auth.Endpoint.CHANGE_ALIASES;
import static io.vecraft.edge.auth.Endpoint.CREATE_COLLECTION;
import static io.vecraft.edge.auth.Endpoint.DROP_COLLECTION;
import static io.vecraft.edge.auth.Endpoint.GET_COLLECTION;
import static io.vecraft.edge.auth.Endpoint.LIST_ALIASES;
import static io.vecraft.edge.auth.Endpoint.LIST_COLLECTIONS;
import static io.vecraft.qdrant.rest.Envelopes.COLLECTION;
import static io.vecraft.qdrant.rest.MessageJson.write;

import io.qdrant.client.grpc.Collections.AliasDescription;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Points.DeleteFieldIndexCollection;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.rest.Route;
import io.vecraft.qdrant.CollectionCalls;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.rest.Envelopes.At;
import java.util.List;
import java.util.stream.Stream;

/** Collections, their vector names and payload indexes, and aliases. */
record CollectionRoutes(Qdrant qdrant, Envelopes make, Versions versions) {
  List<Route> routes() {
    return Stream.of(collections(), parts(), aliases()).flatMap(List::stream).toList();
  }

  private List<Route> collections() {
    CollectionCalls calls = qdrant.collections();
    return List.of(
        make.plain(
            new At(GET, "/collections", LIST_COLLECTIONS),
            (c, _, out) -> {
              out.object().array("collections");
              calls.list(c).forEach(name -> out.object().text("name", name).endObject());
              out.endArray().endObject();
            }),
        make.plain(
            new At(GET, COLLECTION, GET_COLLECTION),
            (c, x, out) -> write(out, calls.get(c, x.parameter(0)))),
        make.plain(
            new At(GET, COLLECTION + "/exists", GET_COLLECTION),
            (c, x, out) ->
                out.object().bool("exists", calls.exists(c, x.parameter(0))).endObject()),
        make.withBody(
            new At(PUT, COLLECTION, CREATE_COLLECTION),
            CollectionForms.CREATE,
            (c, request, out) -> out.bool(calls.create(c, request.build()))),
        make.withBody(
            new At(PATCH, COLLECTION, ALTER_COLLECTION),
            CollectionForms.UPDATE,
            (c, request, out) -> out.bool(calls.update(c, request.build()))),
        make.ofUrl(
            new At(DELETE, COLLECTION, DROP_COLLECTION),
            DeleteCollection::newBuilder,
            (_, _) -> {},
            (c, request, out) -> out.bool(calls.delete(c, request.build()))));
  }

  private List<Route> parts() {
    CollectionCalls calls = qdrant.collections();
    return List.of(
        make.withBody(
            new At(PUT, COLLECTION + "/vectors/{name}", ALTER_COLLECTION),
            CollectionForms.VECTOR_NAME,
            (request, x) -> request.setVectorName(x.parameter(1)),
            (c, request, out) -> versions.result(out, calls.createVectorName(c, request.build()))),
        make.ofUrl(
            new At(DELETE, COLLECTION + "/vectors/{name}", ALTER_COLLECTION),
            DeleteVectorNameRequest::newBuilder,
            (request, x) -> request.setVectorName(x.parameter(1)),
            (c, request, out) -> versions.result(out, calls.deleteVectorName(c, request.build()))),
        make.withBody(
            new At(PUT, COLLECTION + "/index", ALTER_COLLECTION),
            IndexForms.CREATE,
            (c, request, out) -> versions.result(out, qdrant.indexes().create(c, request.build()))),
        make.ofUrl(
            new At(DELETE, COLLECTION + "/index/{field}", ALTER_COLLECTION),
            DeleteFieldIndexCollection::newBuilder,
            (request, x) -> request.setFieldName(x.parameter(1)),
            (c, request, out) ->
                versions.result(out, qdrant.indexes().delete(c, request.build()))));
  }

  private List<Route> aliases() {
    return List.of(
        make.withBody(
            new At(POST, "/collections/aliases", CHANGE_ALIASES),
            CollectionForms.ALIASES,
            (c, request, out) -> out.bool(qdrant.aliases().change(c, request.build()))),
        make.plain(
            new At(GET, "/aliases", LIST_ALIASES),
            (c, _, out) -> listed(out, qdrant.aliases().list(c))),
        make.plain(
            new At(GET, COLLECTION + "/aliases", LIST_ALIASES),
            (c, x, out) -> listed(out, qdrant.aliases().of(c, x.parameter(0)))));
  }

  private static void listed(JsonOut out, List<AliasDescription> aliases) {
    MessageJson.list(out.object().name("aliases"), aliases).endObject();
  }
}
