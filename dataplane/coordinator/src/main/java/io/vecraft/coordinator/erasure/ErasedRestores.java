package io.vecraft.coordinator.erasure;

import io.vecraft.common.Deadline;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import io.vecraft.proto.journal.ErasureFinding;
import java.util.List;

/** Restores as a place of erasure: they hide the contents once the archive has the record. */
record ErasedRestores(ArchiveApi archive) implements ErasurePlace {

  private static final long CALL_MILLIS = 20_000;

  @Override
  public String name() {
    return READS;
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    DescribeArchiveResponse described = archive.describe(Deadline.afterMillis(CALL_MILLIS));
    String detail =
        "a restore would show the contents: the archive does not have the erasure yet"
            + (described.getProblem().isEmpty() ? "" : ": " + described.getProblem());
    return erasures.all().stream()
        .filter(one -> described.getConfigured() && described.getNewestStamp() < one.getStamp())
        .map(one -> ErasurePlace.waiting(one, READS, detail))
        .toList();
  }
}
