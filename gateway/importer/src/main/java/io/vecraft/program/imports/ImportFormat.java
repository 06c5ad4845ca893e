package io.vecraft.program.imports;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** The formats that can be read. */
public enum ImportFormat {
  FVECS,
  NPY,
  JSONL,
  CSV,
  JSON,
  PARQUET,
  NPZ,
  XLSX;

  private static final String ALL = "parquet, npy, npz, fvecs, jsonl, json, csv or xlsx";

  /**
   * The format that a file's first bytes show, or else its name.
   *
   * @throws ImportException when neither does
   */
  public static ImportFormat of(Path file) {
    FileEnding name = FileEnding.of(file);
    String ending = name.format();
    byte[] start = start(file);
    Optional<ImportFormat> binary = byMagic(file, start);
    if (binary.isPresent()) {
      return binary.get();
    }
    Optional<String> hint = ConversionHints.of(file, ending, start);
    if (hint.isPresent()) {
      throw new ImportException(
          "%s: .%s files cannot be read; %s".formatted(file, ending, hint.get()));
    }
    return switch (ending) {
      case "fvecs", "npy", "npz", "parquet", "xlsx" -> {
        if (name.compression() != TextFile.Compression.NONE) {
          throw new ImportException(
              "%s: only text files are read compressed; %s"
                  .formatted(
                      file,
                      ConversionHints.unpacking(
                          file, name.compression().name().toLowerCase(Locale.ROOT))));
        }
        yield valueOf(ending.toUpperCase(Locale.ROOT));
      }
      case "jsonl", "ndjson" -> JSONL;
      case "json" -> JSON;
      case "csv", "tsv", "tab" -> CSV;
      default -> byText(file, start);
    };
  }

  /** Whether an ending is that of a format other than JSON lines. */
  static boolean namesOtherThanLines(String ending) {
    return ConversionHints.knows(ending)
        || Set.of("tsv", "tab", "pq", "avro", "xml", "yaml", "sql").contains(ending)
        || Stream.of(values())
            .anyMatch(format -> format != JSONL && format.name().equalsIgnoreCase(ending));
  }

  private static byte[] start(Path file) {
    try (InputStream in = TextFile.decompressed(Files.newInputStream(file))) {
      return in.readNBytes(1024);
    } catch (IOException e) {
      // Whoever opens the file says what is wrong with it.
      return new byte[0];
    }
  }

  private static Optional<ImportFormat> byMagic(Path file, byte[] start) {
    String magic = new String(start, 0, Math.min(6, start.length), StandardCharsets.ISO_8859_1);
    if (magic.startsWith("PAR1")) {
      return Optional.of(PARQUET);
    }
    if (magic.equals("\u0093NUMPY")) {
      return Optional.of(NPY);
    }
    if (!magic.startsWith("PK\u0003\u0004")) {
      return Optional.empty();
    }
    try (ZipFile zip = new ZipFile(file.toFile())) {
      if (zip.getEntry("xl/workbook.xml") != null) {
        return Optional.of(XLSX);
      }
      return zip.stream().anyMatch(entry -> entry.getName().endsWith(".npy"))
          ? Optional.of(NPZ)
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** A text of an unknown name is JSON when it begins so, else a table. */
  private static ImportFormat byText(Path file, byte[] start) {
    boolean binary = start.length == 0 || start[0] == 0 || Arrays.equals(start, new byte[4]);
    for (int i = 0; i + 1 < start.length; i++) {
      binary |= start[i] == 0 && start[i + 1] == 0;
    }
    if (binary) {
      throw new ImportException(
          "cannot detect the format of " + file.getFileName() + ": use --format " + ALL);
    }
    String text = new String(start, StandardCharsets.ISO_8859_1).replaceAll("[^!-~]", "");
    return text.startsWith("{") || text.startsWith("[") ? JSONL : CSV;
  }
}
