package io.vecraft.journal.log.server;

import io.grpc.stub.StreamObserver;
import io.vecraft.proto.journal.JournalCleaningRequest;
import io.vecraft.proto.journal.JournalCleaningResponse;
import io.vecraft.proto.journal.JournalCleaningServiceGrpc;

/** A {@link JournalCleaner} behind gRPC; for the internal port only. */
public final class GrpcJournalCleaning
    extends JournalCleaningServiceGrpc.JournalCleaningServiceImplBase {

  private final JournalCleaner cleaner;

  public GrpcJournalCleaning(JournalCleaner cleaner) {
    this.cleaner = cleaner;
  }

  @Override
  public void inspect(
      JournalCleaningRequest request, StreamObserver<JournalCleaningResponse> observer) {
    GrpcJournalService.answer(observer, () -> cleaner.inspect(request));
  }
}
