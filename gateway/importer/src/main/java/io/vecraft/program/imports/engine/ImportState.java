package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.RejectedRow;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * How far an import has come, in a small file that outlives the process: the name of the run, which
 * makes its request ids, how many records from the start are acknowledged, and which of them the
 * server has refused. Safe for use by many threads.
 *
 * <p>What is lost of it is only work: a batch that is sent again has the request id that it had.
 */
final class ImportState {
  private static final long SAVE_EVERY_NS = 1_000_000_000L;

  private final Path file;
  private final String fingerprint;
  private final String run;
  private final Map<String, FieldType> types;
  // Guarded by this.
  private long acknowledged;
  private final TreeMap<Long, Long> ahead = new TreeMap<>();
  private final List<Refused> refused = new ArrayList<>();
  private long saved = System.nanoTime();

  /**
   * A record that was left out.
   *
   * @param end the number after the last record of its batch
   */
  private record Refused(long end, RejectedRow row) {}

  private ImportState(
      Path file, String fingerprint, String run, Map<String, FieldType> types, long acknowledged) {
    this.file = file;
    this.fingerprint = fingerprint;
    this.run = run;
    this.types = types;
    this.acknowledged = acknowledged;
  }

  /** Where the states of this user's imports are kept. */
  static Path directory() {
    String base =
        Optional.ofNullable(System.getenv("XDG_STATE_HOME"))
            .filter(dir -> !dir.isBlank())
            .orElse(System.getProperty("user.home") + "/.local/state");
    return Path.of(base, "vecraft", "imports");
  }

  /**
   * The state of the import of {@code sources}; a new one when there is none, when a file or the
   * way they are read has changed since, or on request.
   *
   * @param target the server and the collection
   * @param types of the fields, for a new run; one that is resumed keeps those it began with, since
   *     a request that is sent again must be the same
   */
  static ImportState open(
      Path directory,
      String target,
      List<Path> sources,
      int batch,
      ImportOptions options,
      Supplier<Map<String, FieldType>> types,
      boolean restart)
      throws IOException {
    Files.createDirectories(directory);
    StringBuilder names = new StringBuilder(target);
    StringBuilder versions = new StringBuilder();
    for (Path source : sources) {
      names.append('\n').append(source.toRealPath());
      versions.append(Files.size(source)).append('\n');
      versions.append(Files.getLastModifiedTime(source).toMillis()).append('\n');
    }
    Path file = directory.resolve(digest(names.toString()) + ".json");
    String content = versions.toString() + batch;
    String fingerprint = digest(content + "\n" + options);
    if (!restart && Files.exists(file)) {
      JsonNode before = RestClient.JSON.readTree(Files.readAllBytes(file));
      String known = before.path("fingerprint").asText();
      boolean typed = known.equals(fingerprint);
      if (typed || known.equals(digest(content + "\n" + withoutTypes(options)))) {
        ImportState resumed =
            new ImportState(
                file,
                fingerprint,
                before.path("run").asText(),
                typed ? ImportTarget.declared(before.path("types")) : types.get(),
                before.path("acknowledged").asLong());
        before.path("refused").forEach(resumed::restore);
        return resumed;
      }
    }
    ImportState state =
        new ImportState(file, fingerprint, UUID.randomUUID().toString(), types.get(), 0);
    state.save();
    return state;
  }

  /**
   * The options as the fingerprint has them in states of versions that kept no types; those take
   * the types of what they have written.
   */
  private static String withoutTypes(ImportOptions options) {
    return "ImportOptions[idField=%s, vectorField=%s, textField=%s, idPrefix=%s]"
        .formatted(
            options.idField(), options.vectorField(), options.textField(), options.idPrefix());
  }

  /** A batch that is not acknowledged is sent again, and its bad records are refused again. */
  private synchronized void restore(JsonNode saved) {
    if (saved.path("end").asLong() <= acknowledged) {
      Optional<String> id = Optional.of(saved.path("id").asText());
      refuse(
          saved.path("end").asLong(),
          new RejectedRow(saved.path("place").asText(), id, saved.path("reason").asText()));
    }
  }

  /** The server has refused a record of the batch that ends before record {@code end}. */
  synchronized void refuse(long end, RejectedRow row) {
    refused.add(new Refused(end, row));
  }

  /** The records that the server has refused, in earlier runs too. */
  synchronized List<RejectedRow> refused() {
    return refused.stream().map(Refused::row).toList();
  }

  /** The types of fields that this run reads its file with. */
  Map<String, FieldType> types() {
    return types;
  }

  String run() {
    return run;
  }

  /** How many records from the start are acknowledged, without a gap. */
  synchronized long acknowledged() {
    return acknowledged;
  }

  /** Records {@code start} to {@code end - 1} are acknowledged. */
  synchronized void acknowledge(long start, long end) {
    ahead.put(start, end);
    while (!ahead.isEmpty() && ahead.firstKey() <= acknowledged) {
      acknowledged = Math.max(acknowledged, ahead.pollFirstEntry().getValue());
    }
    long now = System.nanoTime();
    if (now - saved >= SAVE_EVERY_NS) {
      saved = now;
      save();
    }
  }

  /** The import is whole; the next one is another run. */
  synchronized void finish() throws IOException {
    Files.deleteIfExists(file);
  }

  synchronized void save() {
    ObjectNode state = RestClient.object();
    state.put("run", run).put("fingerprint", fingerprint).put("acknowledged", acknowledged);
    ObjectNode fields = state.putObject("types");
    types.forEach((field, type) -> fields.put(field, type.text()));
    for (Refused one : refused) {
      ObjectNode row = state.withArray("refused").addObject().put("end", one.end());
      row.put("place", one.row().place())
          .put("id", one.row().id().orElse(""))
          .put("reason", one.row().reason());
    }
    try {
      Path part = file.resolveSibling(file.getFileName() + ".part");
      Files.write(part, RestClient.JSON.writeValueAsBytes(state));
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep the state of the import in " + file, e);
    }
  }

  static String digest(String text) {
    return HexFormat.of().formatHex(sha256().digest(text.getBytes(StandardCharsets.UTF_8)), 0, 12);
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
