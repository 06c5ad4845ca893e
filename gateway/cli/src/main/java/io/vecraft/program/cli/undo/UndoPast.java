package io.vecraft.program.cli.undo;

import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.undo.UndoPlan.Target;
import io.vecraft.program.cli.undo.UndoRecords.States;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records as they were around a request: from the database while its time-travel window has them,
 * otherwise from the archive. For one thread.
 */
final class UndoPast {
  private final RestClient api;
  private final Optional<UndoArchive> archive;
  private final long end;
  private final Map<Target, UndoRecords> replayed = new HashMap<>();

  /**
   * Reads nothing yet.
   *
   * @param end the last timestamp of the request
   */
  UndoPast(RestClient api, Optional<UndoArchive> archive, long end) {
    this.api = api;
    this.archive = archive;
    this.end = end;
  }

  States at(Target collection, List<String> ids, long stamp) {
    States states = collection.asWritten(read(collection, ids, stamp));
    return stamp < collection.embeddingSince() ? states.outdated() : states;
  }

  private States read(Target collection, List<String> ids, long stamp) {
    Target whole = collection.of(Optional.empty());
    UndoRecords archived = replayed.get(whole);
    if (archived != null) {
      return archived.ofTenant(collection.tenant()).at(ids, stamp);
    }
    try {
      return collection.records(api).at(ids, stamp);
    } catch (ApiException e) {
      if (!e.code().equals("snapshot_expired")) {
        throw e;
      }
      UndoArchive source =
          archive.orElseThrow(() ->
              new UndoRefusal(
                  ExitCodes.FAILURE,
                  "the earlier records of %s are only in an archive, because %s. Add --from ARCHIVE"
                      .formatted(collection.name(), e.getMessage())));
      replayed.put(whole, source.replay(collection, end));
      return read(collection, ids, stamp);
    }
  }
}
