package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.LineageResponses.TAILED;
import static io.vecraft.edge.response.ReadResponses.HISTORY;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.QueryBody;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.DecidedRecord;
import io.vecraft.proto.api.HistoryRequest;
import io.vecraft.proto.api.HistoryResponse;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.TailRequest;
import java.util.Map;
import java.util.Optional;

/** The methods of {@code LineageService} that are no declared operations. */
final class LineageGrpc extends LineageServiceGrpc.LineageServiceImplBase {
  private static final long POLL_MS = 500;

  private final GrpcRunner runner;
  private final Convert convert;
  private final Journals journals;
  private final Reads reads;

  LineageGrpc(GrpcRunner runner, Convert convert, Services services) {
    this.runner = runner;
    this.convert = convert;
    this.journals = services.journals();
    this.reads = services.reads();
  }

  @Override
  public void history(HistoryRequest request, StreamObserver<HistoryResponse> out) {
    runner.read(
        out,
        call -> {
          HistoryAnswer answer =
              reads.history(
                  call.call().inSession(convert.token(request.getRead().getSessionToken())),
                  convert.collection(request.getCollection(), "collection"),
                  convert.checks().id(request.getId(), "id"),
                  convert.limit(request.getLimit()),
                  Convert.given(request.getCursor()).map(text -> QueryBody.cursor(text, "cursor")),
                  convert.read(request.getRead(), call.headers()));
          var history = new ReadResponses.History(request.getId(), answer, Map.of());
          var found = convert.found(call, history, answer.consistency(), answer.warnings());
          return fill(HistoryResponse.newBuilder(), HISTORY, found, request.getMetadataAsJson())
              .build();
        });
  }

  @Override
  public void tail(TailRequest request, StreamObserver<DecidedRecord> out) {
    runner.stream(
        out,
        (call, sink) -> {
          Optional<String> collection =
              Convert.given(request.getCollection())
                  .map(name -> convert.checks().collection(name, "collection"));
          long from = MessageValues.stamp(request.getFrom(), "from");
          long after = MessageValues.stamp(request.getAfter(), "after");
          long above = Math.max(after, Math.max(0, from - 1));
          try (Lineage.Tail tail = journals.tail(call.call(), collection, above)) {
            while (sink.open()) {
              for (Lineage.DecidedRecord record : tail.next(Deadline.afterMillis(POLL_MS))) {
                sink.send(fill(DecidedRecord.newBuilder(), TAILED, record).build());
              }
            }
          }
        });
  }
}
