package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The number of the records of an export, in a file beside it. It is not part of the collection's
 * definition, because earlier releases send that to the server as it is.
 */
public final class ExportCount {
  private static final String FIELD = "records";

  private ExportCount() {}

  /** {@code docs.jsonl.count.json} for {@code docs.jsonl}. */
  public static Path beside(Path records) {
    return records.resolveSibling(records.getFileName() + ".count.json");
  }

  /** The content of that file. */
  public static String text(long records) {
    return RestClient.object().put(FIELD, records) + "\n";
  }

  /**
   * Refuses an export that has fewer rows than were written.
   *
   * @param rows that the file has
   */
  static void requireWhole(Path records, long rows) {
    Path file = beside(records);
    if (!Files.exists(file)) {
      return;
    }
    long written;
    try {
      written = RestClient.JSON.readTree(Files.readAllBytes(file)).path(FIELD).asLong(-1);
    } catch (JsonProcessingException e) {
      written = -1;
    } catch (IOException e) {
      throw ImportException.unreadable(file, "", e);
    }
    if (written < 0) {
      throw new ImportException(file + " has no number of records; copy it again, or delete it");
    }
    if (rows < written) {
      throw new ImportException(
          String.format(
              Locale.ROOT,
              "%s is %s: it has %,d of the %,d records that were exported. Copy it again; if you have removed records yourself, delete %s",
              records,
              Files.exists(records) ? "cut short" : "missing",
              rows,
              written,
              file));
    }
  }
}
