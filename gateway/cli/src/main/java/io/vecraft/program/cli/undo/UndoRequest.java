package io.vecraft.program.cli.undo;

import static io.vecraft.program.failure.ShellWords.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.edge.limits.Limit;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All operations of one request, from the journal and, where that has been cut, from the archive.
 *
 * @param writes the oldest first
 */
record UndoRequest(String id, List<Write> writes) {
  private static final int PAGE = 1_000;

  /** The parts of one request are at most this far apart. */
  private static final long REQUEST_MS = Limit.TIMEOUT_MS.byDefault();

  /** After the default deduplication window an id names another request. */
  private static final Duration REUSED_AFTER = Duration.ofMinutes(30);

  /**
   * One operation, whether or not it had an effect.
   *
   * @param name of the collection; may be empty if it is dropped
   * @param record its id as it is stored, with its tenant; empty for operations on collections and
   *     keys
   */
  record Write(
      long stamp,
      int partition,
      String kind,
      long collection,
      String name,
      String record,
      String principal) {}

  /**
   * Finds the request.
   *
   * @param selected chooses among several requests with the id
   * @throws UndoRefusal if it is unknown, may be incomplete, or is not one request
   */
  static UndoRequest find(
      String id, Predicate<Write> selected, RestClient api, Optional<UndoArchive> archive) {
    Optional<List<Write>> journaled = ofJournal(api, id);
    // This needs the grant to read everything, without which operations would be hidden above.
    long whole = journalIsWholeFrom(api);
    List<Write> writes = chosen(journaled.orElse(List.of()).stream(), selected);
    if (journaled.filter(List::isEmpty).isPresent() && whole == 0) {
      return new UndoRequest(id, List.of());
    }
    if (archive.isPresent() && (writes.isEmpty() || mayBeCut(writes, whole))) {
      // The archive may not have the newest parts yet, so both are needed.
      List<Write> archived = archive.get().writes(id);
      writes = chosen(Stream.concat(writes.stream(), archived.stream()), selected);
      if (mayBeCut(writes, whole)) {
        Write last = writes.getLast();
        archive.get().requireReaches(Math.clamp(whole, last.stamp(), shifted(last, REQUEST_MS)));
      }
    } else if (mayBeCut(writes, whole)) {
      throw new UndoRefusal(
          ExitCodes.FAILURE,
          "parts of request %s may be missing: the journal is complete only from %s on. Add --from ARCHIVE"
              .formatted(id, Stamp.instant(whole)));
    }
    if (writes.isEmpty()) {
      throw unknown(id, journaled.isPresent(), whole, archive.isPresent());
    }
    requireOneUse(id, writes);
    return new UndoRequest(id, writes);
  }

  private static List<Write> chosen(Stream<Write> writes, Predicate<Write> selected) {
    return writes.filter(selected).sorted(Comparator.comparingLong(Write::stamp)).toList();
  }

  private static UndoRefusal unknown(String id, boolean unselected, long whole, boolean archive) {
    String message;
    if (unselected) {
      message = "no change of request %s is selected";
    } else if (archive) {
      message = "neither the journal nor the archive has a request %s";
    } else {
      message = "the journal has no request %s";
    }
    return new UndoRefusal(
        ExitCodes.NOT_FOUND,
        message.formatted(id)
            + (archive || whole == 0
                ? ""
                : "; for one from before %s add --from ARCHIVE".formatted(Stamp.instant(whole))));
  }

  /** Empty if the journal does not know the id. */
  private static Optional<List<Write>> ofJournal(RestClient api, String id) {
    var writes = new ArrayList<Write>();
    String cursor = "";
    do {
      JsonNode page;
      try {
        page =
            api.post(
                "/v1/operations/get?limit=" + PAGE + (cursor.isEmpty() ? "" : "&cursor=" + cursor),
                RestClient.object().put("request_id", id));
      } catch (ApiException e) {
        if (e.code().equals("request_not_found") && cursor.isEmpty()) {
          return Optional.empty();
        }
        throw e;
      }
      for (JsonNode operation : page.path("operations")) {
        writes.add(
            new Write(
                operation.path("hlc").asLong(),
                operation.path("partition").asInt(),
                operation.path("kind").asText().intern(),
                operation.path("collection_id").asLong(),
                operation.path("collection").asText().intern(),
                Tenants.storedId(
                    Optional.ofNullable(operation.path("tenant").textValue()),
                    operation.path("id").asText()),
                page.path("principal").asText()));
      }
      cursor = RestClient.encode(page.path("cursor").asText());
    } while (!cursor.isEmpty());
    return Optional.of(writes);
  }

  /** The timestamp from which on no partition has lost a record; 0 if none is cut. */
  private static long journalIsWholeFrom(RestClient api) {
    long whole = 0;
    for (JsonNode partition : api.get("/v1/journal").path("partitions")) {
      long first = partition.path("first_offset").asLong();
      if (first > 1) {
        String path = "/v1/journal/" + partition.path("id") + "/records?limit=1&from=" + first;
        JsonNode oldest = api.get(path).path("records").path(0);
        whole = Math.max(whole, oldest.path("hlc").asLong(partition.path("last_stamp").asLong()));
      }
    }
    return whole;
  }

  /** Only what is written to data partitions has several parts. */
  private static boolean mayBeCut(List<Write> writes, long whole) {
    return writes.stream()
        .anyMatch(w -> w.partition() >= Partitions.FIRST_DATA && shifted(w, -REQUEST_MS) < whole);
  }

  private static long shifted(Write write, long millis) {
    return Stamp.endOfMillis(Math.max(0, Stamp.millis(write.stamp()) + millis));
  }

  private static void requireOneUse(String id, List<Write> writes) {
    var uses = new ArrayList<Write>();
    Write previous = writes.getFirst();
    uses.add(previous);
    for (Write write : writes) {
      if (!write.principal().equals(previous.principal())
          || write.stamp() > shifted(previous, REUSED_AFTER.toMillis())) {
        uses.add(write);
      }
      previous = write;
    }
    if (uses.size() > 1) {
      throw new UndoRefusal(
          ExitCodes.USAGE,
          "several requests have the id %s; choose one with --since, --until or --by:%n%s"
              .formatted(
                  id,
                  uses.stream().map(use -> "  " + origin(use)).collect(Collectors.joining("\n"))));
    }
  }

  /** When an operation was written, and by whom. */
  static String origin(Write write) {
    return Stamp.instant(write.stamp())
        + (write.principal().isEmpty() ? "" : " by " + TerminalText.flat(write.principal()));
  }

  /** The operations on records. */
  List<Write> ofRecords() {
    return writes.stream().filter(write -> !write.record().isEmpty()).toList();
  }

  boolean isTransaction() {
    return writes.stream().anyMatch(write -> write.partition() == Partitions.TRANSACTION);
  }

  /**
   * Says how a request is taken back that changed no record.
   *
   * @param archive its place, as it is written in a command
   */
  UndoRefusal advice(String archive) {
    Write first = writes.getFirst();
    List<String> names =
        writes.stream()
            // A swap also moves the aliases of both names.
            .filter(write -> first.collection() == 0 || write.collection() != 0)
            .collect(Collectors.toMap(Write::collection, Write::name, (one, same) -> one))
            .values()
            .stream()
            .sorted()
            .toList();
    String name = first.name();
    String restore =
        String.format(
            Locale.ROOT,
            "  vecraft collection restore %s --from %s --to %d",
            quoted(name),
            archive,
            first.stamp() - 1);
    String what;
    if (first.kind().equals("drop_collection")) {
      what = "dropped collection %s. Get it back from an archive:%n%s".formatted(name, restore);
    } else if (first.collection() != 0 && names.contains("")) {
      what = "changed a collection that has been dropped since";
    } else if (names.size() == 2) {
      what =
          "swapped two collections. Swap them again:%n  vecraft collection swap %s"
              .formatted(quoted(names.getFirst()) + " " + quoted(names.getLast()));
    } else if (first.kind().equals("alter_collection")) {
      what =
          ("changed the settings or the schema of collection %s. Set the earlier values with"
                  + " vecraft collection alter, or get the collection as it was from an"
                  + " archive:%n%s --as %s")
              .formatted(name, restore, quoted(name + "-before"));
    } else if (first.kind().equals("create_collection")) {
      what =
          "created collection %s. To remove it with all its records:%n  vecraft collection drop %s"
              .formatted(name, quoted(name));
    } else {
      what = "is a %s; only changes of records can be undone".formatted(first.kind());
    }
    return new UndoRefusal(ExitCodes.FAILURE, "request " + id + " " + what);
  }
}
