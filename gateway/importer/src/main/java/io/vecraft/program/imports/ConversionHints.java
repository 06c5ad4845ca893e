package io.vecraft.program.imports;

import io.vecraft.program.failure.PythonText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Formats that cannot be read, and how to make one of them that can. */
final class ConversionHints {
  private static final String TEXTS =
      "save its texts as JSON lines, one for each passage: {\"id\": \"1\", \"text\": \"...\"}";
  private static final String UNPACK = "unpack it first: ";
  private static final String CONVERT = "convert it: ";
  private static final String FEATHER = CONVERT + "pd.read_feather(FILE).to_parquet('x.parquet')";
  private static final String PICKLE = CONVERT + "pd.read_pickle(FILE).to_parquet('x.parquet')";
  private static final String HDF5 = CONVERT + "np.save('x.npy', h5py.File(FILE)['train'])";
  private static final String STREAM =
      CONVERT + "pq.write_table(pa.ipc.open_stream(FILE).read_all(), 'x.parquet')";
  private static final String SAVED_DATASET =
      CONVERT + "datasets.load_from_disk(FILE).to_parquet('x.parquet')";

  private static final Map<String, String> BY_ENDING =
      Map.ofEntries(
          Map.entry("feather", FEATHER),
          Map.entry("arrow", FEATHER),
          Map.entry("orc", CONVERT + "pd.read_orc(FILE).to_parquet('x.parquet')"),
          Map.entry("pkl", PICKLE),
          Map.entry("pickle", PICKLE),
          Map.entry("h5", HDF5),
          Map.entry("hdf5", HDF5),
          Map.entry("pt", CONVERT + "np.save('x.npy', torch.load(FILE).numpy())"),
          Map.entry(
              "safetensors", CONVERT + "np.savez('x.npz', **safetensors.numpy.load_file(FILE))"),
          Map.entry("pdf", TEXTS),
          Map.entry("docx", TEXTS),
          Map.entry("pptx", TEXTS),
          Map.entry("xls", "save it as .xlsx or CSV UTF-8"),
          Map.entry("ods", "save it as .xlsx or CSV UTF-8"),
          Map.entry("bvecs", "save its vectors with np.save('x.npy', vectors)"),
          Map.entry("ivecs", "it holds neighbours, not vectors"),
          Map.entry("fbin", "save its vectors with np.save('x.npy', vectors)"),
          Map.entry("zip", UNPACK + "unzip FILE"),
          Map.entry("bz2", UNPACK + "bunzip2 FILE"),
          Map.entry("xz", UNPACK + "unxz FILE"),
          Map.entry("tar", UNPACK + "tar xf FILE"),
          Map.entry("tgz", UNPACK + "tar xzf FILE"));

  private ConversionHints() {}

  static boolean knows(String ending) {
    return BY_ENDING.containsKey(ending);
  }

  /**
   * The hint for a file, if its ending is that of such a format.
   *
   * @param start the first bytes of the file
   */
  static Optional<String> of(Path file, String ending, byte[] start) {
    // Arrow has a format for files, which begins with its name, and one for streams.
    if (ending.equals("arrow")
        && !new String(start, StandardCharsets.ISO_8859_1).startsWith("ARROW1")) {
      return Optional.of(
          Files.exists(file.resolveSibling("state.json"))
              ? naming(SAVED_DATASET, Objects.requireNonNullElse(file.getParent(), Path.of(".")))
              : naming(STREAM, file));
    }
    return Optional.ofNullable(BY_ENDING.get(ending)).map(hint -> naming(hint, file));
  }

  /** The command that unpacks a file of gzip or zstd. */
  static String unpacking(Path file, String program) {
    return naming(UNPACK + program + " -d FILE", file);
  }

  private static String naming(String hint, Path file) {
    String text = file.toString();
    return hint.replace(
        "FILE",
        hint.startsWith(UNPACK) ? "'" + text.replace("'", "'\\''") + "'" : PythonText.quoted(text));
  }
}
