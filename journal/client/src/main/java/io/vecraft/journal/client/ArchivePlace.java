package io.vecraft.journal.client;

import io.vecraft.common.Deadline;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.ErasureFinding;
import java.util.List;

/** The archive as a place of erasures. Without an archive it is clean. */
public record ArchivePlace(ArchiveApi archive, CatalogSource catalogs) implements ErasurePlace {

  private static final long CALL_MS = 20_000;

  @Override
  public String name() {
    return ARCHIVE;
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    return archive.clean(
        JournalPlace.inspection(erasures, catalogs), Deadline.afterMillis(CALL_MS));
  }

  @Override
  public void clean(Erasures erasures) {
    archive.clean(
        JournalPlace.cleaning(erasures, Cleaning.Mode.REMOVE), Deadline.afterMillis(CALL_MS));
  }
}
