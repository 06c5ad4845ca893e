package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.MessageJson;
import io.vecraft.edge.body.TreeBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.QueryRequest;
import io.vecraft.proto.api.QueryResponse;
import io.vecraft.proto.api.QueryServiceGrpc;
import io.vecraft.proto.query.QueryPage;

/** The method of {@code QueryService} that is no declared operation. */
final class QueryGrpc extends QueryServiceGrpc.QueryServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final Services services;

  QueryGrpc(GrpcRunner runner, Convert convert, Services services) {
    this.runner = runner;
    this.convert = convert;
    this.services = services;
  }

  @Override
  public void query(QueryRequest request, StreamObserver<QueryResponse> out) {
    runner.read(
        out,
        call -> {
          try {
            return query(call, request);
          } catch (VecraftException e) {
            throw e.field().isPresent() ? e.about(inMessage(e.field().get())) : e;
          }
        });
  }

  private QueryResponse query(GrpcCall grpc, QueryRequest request) {
    String collection = convert.collection(request.getCollection(), "collection");
    if (request.getQueriesCount() == 0) {
      throw Checks.invalid("at least one query is needed", "queries");
    }
    QueryParams params =
        new TreeBody(new Bodies(convert.checks())).read(MessageJson.of(request, "queries"::equals));
    ReadParams read = Convert.read(request.getRead(), grpc.headers(), new ReadParams());
    read.standby(request.getStandby());
    Call call = grpc.call().inSession(convert.token(request.getRead().getSessionToken()));
    Pages answer = services.records().queries().run(call, collection, params, read);
    QueryResponse.Builder response = QueryResponse.newBuilder();
    for (int i = 0; i < answer.pages().size(); i++) {
      QueryPage page = answer.pages().get(i);
      var out =
          response
              .addQueriesBuilder()
              .addAllResults(
                  PageMessages.hits(
                      page, params.include(i), answer.shape(), request.getMetadataAsJson()))
              .putAllCorrections(page.getCorrectionsMap())
              .putAllFacets(PageMessages.facets(page))
              .setNextId(page.getNextId());
      PageMessages.total(page).ifPresent(out::setTotal);
    }
    for (Warning warning : call.warnings().and(answer.warnings())) {
      response
          .addWarningsBuilder()
          .setCode(warning.code())
          .setField(inMessage(warning.field()))
          .setMessage(warning.message());
    }
    return response
        .setConsistencyInfo(Convert.consistency(answer.consistency()))
        .setSearchInfo(SearchGrpc.info(answer.info()))
        .setSessionToken(grpc.token(convert.tokens().encode(answer.consistency().sessionStamp())))
        .build();
  }

  private static String inMessage(String field) {
    return field.replaceFirst("\\.filters$", ".filter");
  }
}
