package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.RejectedRow;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends the records of a source in batches. Which records a batch holds, and its request id, follow
 * from the source and the run alone, so that a batch that is sent again is the same batch.
 */
final class ImportRun {
  /** A batch is cut here whatever its number of records, well below what the server takes. */
  private static final int BATCH_BYTES = 8 << 20;

  private static final int LARGE_BYTES = 64 << 10;

  private static final int LOCAL_MODEL_TEXTS = 64;
  private static final int PASSAGE_BYTES = 256 << 10;

  /** A part of a refused request: {@code vectors[12].metadata.year}. */
  private static final Pattern ITEM = Pattern.compile("vectors\\[([0-9]{1,9})\\]\\.?(.*)");

  private final RestClient api;
  private final ImportDisplay display;
  private final String collection;
  private final int batch;
  private final int concurrency;
  private final long limit;
  private final AtomicLong stored = new AtomicLong();
  private final RecordWarnings warnings;
  private Function<ImportRecord, ImportRecord> prepare = Function.identity();
  private final AtomicLong refused = new AtomicLong();
  private Optional<Consumer<RejectedRow>> rejected = Optional.empty();

  /** By the end of their batch in flight, the records that a later one in it has displaced. */
  private final Map<Long, List<Item>> displaced = new ConcurrentHashMap<>();

  private int textsMax = Integer.MAX_VALUE;
  private long bytesWithTextsMax = BATCH_BYTES;
  private DuplicateIds.Report duplicates = new DuplicateIds.Report(0, List.of());

  ImportRun(
      RestClient api,
      ImportDisplay display,
      String collection,
      int batch,
      int concurrency,
      long limit) {
    this.api = api;
    this.display = display;
    this.collection = collection;
    this.batch = batch;
    this.concurrency = concurrency;
    this.limit = limit;
    this.warnings = new RecordWarnings(display);
  }

  /** A local model must embed all batches in flight before their deadline. */
  void sendFewTexts() {
    textsMax = LOCAL_MODEL_TEXTS;
  }

  /** With passages, the time and the size of a write grow with the length of its texts. */
  void sendLittleText() {
    bytesWithTextsMax = PASSAGE_BYTES;
  }

  /** Adds a change of each record before it is sent. */
  void prepareWith(UnaryOperator<ImportRecord> change) {
    prepare = prepare.andThen(change);
  }

  /** Leaves out the records that the server refuses, and passes them on. */
  void skipRefused(Consumer<RejectedRow> listener) {
    rejected = Optional.of(listener);
  }

  /** A record of a batch that is being put together. */
  private record Item(ImportRecord record, byte[] json) {}

  /**
   * Sends what the state does not know to be acknowledged; returns how many records that was,
   * without refused ones. Of several records with one id the last one stays.
   */
  long run(RecordSource source, ImportState state) {
    var rows = new AtomicLong();
    long skip = state.acknowledged();
    stored.set(skip - state.refused().size());
    rejected.ifPresent(state.refused()::forEach);
    long first;
    try (DuplicateIds ids = new DuplicateIds();
        ImportDisplay.Counter progress = display.count("records", source.total())) {
      while (rows.get() < skip && source.hasNext()) {
        take(source, ids);
        rows.incrementAndGet();
      }
      first = rows.get();
      progress.skip(first);
      send(source, state, rows, ids, progress);
      duplicates = ids.report();
    } finally {
      warnings.show();
    }
    return rows.get() - first - refused.get();
  }

  private void send(
      RecordSource source,
      ImportState state,
      AtomicLong rows,
      DuplicateIds ids,
      ImportDisplay.Counter progress) {
    try (ImportWriter writer =
        new ImportWriter(
            api,
            collection,
            concurrency,
            done -> {
              state.acknowledge(done.end() - done.records(), done.end());
              displaced.remove(done.end());
              stored.addAndGet(done.records());
              progress.add(done.records());
            },
            this::located,
            this::warn)) {
      rejected.ifPresent(
          listener -> writer.leaveOut((batch, e) -> leaveOut(batch, e, state, listener)));
      while (source.hasNext() && rows.get() < limit) {
        boolean beginning = stored.get() == 0;
        writer.send(next(source, state.run(), rows, ids));
        if (beginning) {
          // Alone: when it is refused, no record is stored.
          writer.finish();
        }
      }
      writer.finish();
    }
  }

  /** Records of this file that are acknowledged, in earlier runs too. */
  long stored() {
    return Math.max(0, stored.get() - refused.get());
  }

  /** The ids that the file holds more than once, as far as it was read. */
  DuplicateIds.Report duplicates() {
    return duplicates;
  }

  private ImportRecord take(RecordSource source, DuplicateIds ids) {
    ImportRecord record = prepare.apply(source.next());
    ids.add(record.id(), record.place().key());
    record.warnings().forEach(reason -> warnings.add(reason, 1, record.place(), record.id()));
    return record;
  }

  private ImportWriter.Batch next(
      RecordSource source, String run, AtomicLong rows, DuplicateIds ids) {
    long start = rows.get();
    // A later record takes the place of an earlier one with its id.
    Map<String, Item> items = new LinkedHashMap<>();
    List<Item> earlier = new ArrayList<>();
    int records = 0;
    int texts = 0;
    long bytes = 0;
    while (records < batch
        && texts < textsMax
        && start + records < limit
        && bytes < (texts > 0 ? bytesWithTextsMax : BATCH_BYTES)
        && source.hasNext()) {
      ImportRecord record = take(source, ids);
      Item item = new Item(record, UpsertBody.packed(record));
      Optional.ofNullable(items.put(record.id(), item)).ifPresent(earlier::add);
      // Large records count twice, so that the last one keeps the batch below the bound.
      bytes += item.json().length > LARGE_BYTES ? 2L * item.json().length : item.json().length;
      records++;
      texts += record.vector().isEmpty() ? 1 : 0;
    }
    rows.set(start + records);
    displaced.put(start + records, earlier);
    return batch("import-" + run + "-" + start, items.values(), records, start + records);
  }

  private static ImportWriter.Batch batch(
      String requestId, Collection<Item> items, int records, long end) {
    List<ImportRecord> kept = items.stream().map(Item::record).toList();
    return new ImportWriter.Batch(
        requestId,
        UpsertBody.of(items.stream().map(Item::json).toList()),
        Optional.of(() -> UpsertBody.of(kept.stream().map(UpsertBody::withNumbers).toList())),
        records,
        end,
        kept.stream().map(ImportRecord::id).toList(),
        kept.stream().map(ImportRecord::place).toList());
  }

  private void warn(ImportWriter.Batch batch, JsonNode warning) {
    Matcher item = ITEM.matcher(warning.path("field").asText());
    if (!item.matches() || !warning.has("reason")) {
      api.warn(warning);
      return;
    }
    int index = Integer.parseInt(item.group(1));
    String advice =
        warning.path("code").asText().equals("vector_mismatch") && item.group(2).equals("vector")
            ? ". To embed the texts, import with --embed-texts"
            : "";
    warnings.add(
        warning.path("reason").asText() + advice,
        warning.path("count").asLong(),
        batch.places().get(index),
        batch.ids().get(index));
  }

  /** The position in its batch of the record that a refusal is about. */
  private static OptionalInt subject(ImportWriter.Batch batch, ApiException e) {
    Matcher item = ITEM.matcher(e.field().orElse(""));
    return item.matches() && Integer.parseInt(item.group(1)) < batch.places().size()
        ? OptionalInt.of(Integer.parseInt(item.group(1)))
        : OptionalInt.empty();
  }

  /** The field of a record that a refusal is about; empty for the whole record. */
  private static String field(ApiException e) {
    return ITEM.matcher(e.field().orElse("")).replaceFirst("$2");
  }

  /** Returns the other records of the batch, and the one that the refused record has displaced. */
  private Optional<List<ImportWriter.Batch>> leaveOut(
      ImportWriter.Batch batch, ApiException e, ImportState state, Consumer<RejectedRow> listener) {
    OptionalInt subject = subject(batch, e);
    if (subject.isEmpty() || (e.status() != 400 && e.status() != 413)) {
      return Optional.empty();
    }
    Place place = batch.places().get(subject.getAsInt());
    String id = batch.ids().get(subject.getAsInt());
    String reason = e.getMessage() + (field(e).isEmpty() ? "" : " (" + field(e) + ")");
    var row = new RejectedRow(place.toString(), Optional.of(id), reason);
    state.refuse(batch.end(), row);
    refused.incrementAndGet();
    listener.accept(row);
    List<ImportWriter.Batch> rest = new ArrayList<>(BatchHalves.without(batch, subject.getAsInt()));
    displaced.getOrDefault(batch.end(), List.of()).reversed().stream()
        .filter(item -> item.record().id().equals(id) && item.record().place().key() < place.key())
        .findFirst()
        .map(item ->
            batch(
                "import-" + state.run() + "-before-" + place.key(), List.of(item), 1, batch.end()))
        .ifPresent(rest::add);
    return Optional.of(rest);
  }

  /** The refusal with the place and the id of the record that it is about. */
  private ApiException located(ImportWriter.Batch batch, ApiException e) {
    if (subject(batch, e).isEmpty()) {
      return e;
    }
    int index = subject(batch, e).getAsInt();
    String id = display.printable(batch.ids().get(index));
    return new ApiException(
        e.status(),
        e.code(),
        "%s (id %s): %s".formatted(batch.places().get(index), id, e.getMessage()),
        field(e),
        "");
  }
}
