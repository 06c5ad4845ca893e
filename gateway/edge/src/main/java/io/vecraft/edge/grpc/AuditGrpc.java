package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.LineageResponses.AUDIT_PAGE;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.audit.AuditScan;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.proto.api.AuditLine;
import io.vecraft.proto.api.AuditServiceGrpc;
import io.vecraft.proto.api.QueryAuditRequest;
import io.vecraft.proto.api.QueryAuditResponse;
import java.util.Map;
import java.util.Optional;

/** {@code AuditService}. */
final class AuditGrpc extends AuditServiceGrpc.AuditServiceImplBase {
  private final GrpcRunner runner;
  private final AuditService audit;
  private final Checks checks;

  AuditGrpc(GrpcRunner runner, AuditService audit, Checks checks) {
    this.runner = runner;
    this.audit = audit;
    this.checks = checks;
  }

  @Override
  public void queryAudit(QueryAuditRequest request, StreamObserver<QueryAuditResponse> out) {
    runner.read(
        out,
        call -> {
          AuditService.Page page =
              audit.page(
                  call.call(),
                  parameters(request),
                  MessageValues.limit(request.getLimit(), checks));
          var events = new LineageResponses.Events(page, Map.of());
          return fill(QueryAuditResponse.newBuilder(), AUDIT_PAGE, events).build();
        });
  }

  @Override
  public void exportAudit(QueryAuditRequest request, StreamObserver<AuditLine> out) {
    runner.stream(
        out,
        (call, sink) -> {
          requireNoLimit(request);
          try (AuditService.Lines lines = audit.export(call.call(), parameters(request))) {
            send(lines, sink);
            if (!lines.isDone()) {
              throw new VecraftException(
                  ErrorCode.UNAVAILABLE, "the server is stopping; the export is not complete");
            }
          }
        });
  }

  @Override
  public void tailAudit(QueryAuditRequest request, StreamObserver<AuditLine> out) {
    runner.stream(
        out,
        (call, sink) -> {
          requireNoLimit(request);
          if (!request.getTo().isEmpty()) {
            throw Checks.invalid("a tail has no end", "to");
          }
          try (AuditService.Lines lines = audit.tail(call.call(), parameters(request))) {
            send(lines, sink);
          }
        });
  }

  private static void requireNoLimit(QueryAuditRequest request) {
    if (request.getLimit() != 0) {
      throw Checks.invalid("a stream has all events; a page has a limit", "limit");
    }
  }

  private static void send(AuditService.Lines lines, GrpcRunner.Sink<AuditLine> sink)
      throws InterruptedException {
    while (sink.open() && !lines.isDone()) {
      for (AuditScan.Event event : lines.next()) {
        sink.send(AuditLine.newBuilder().setJson(event.line()).setCursor(event.cursor()).build());
      }
    }
  }

  /** The fields have the names of the parameters. */
  private static AuditService.Parameters parameters(QueryAuditRequest request) {
    return name ->
        Optional.of(
                (String) request.getField(QueryAuditRequest.getDescriptor().findFieldByName(name)))
            .filter(text -> !text.isEmpty());
  }
}
