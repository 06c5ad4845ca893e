package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.LineageResponses.TAILED;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.DecidedRecord;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.TailRequest;
import java.util.Optional;

/** The methods of {@code LineageService} that are no declared operations. */
final class LineageGrpc extends LineageServiceGrpc.LineageServiceImplBase {
  private static final long POLL_MS = 500;

  private final GrpcRunner runner;
  private final Convert convert;
  private final Journals journals;

  LineageGrpc(GrpcRunner runner, Convert convert, Services services) {
    this.runner = runner;
    this.convert = convert;
    this.journals = services.lineage().journals();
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
