package io.vecraft.program.cli.arguments;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.inference.model.PrefixHint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which files of a folder are read, and how. */
public final class FileOptions {
  @Option(
      names = "--exclude",
      paramLabel = "GLOB",
      description = "Leave out what this line of a .gitignore would; may be repeated.")
  List<String> exclude = new ArrayList<>();

  @Option(
      names = "--include",
      paramLabel = "GLOB",
      description = "Read these files although they are generated or ignored; may be repeated.")
  List<String> include = new ArrayList<>();

  @Option(
      names = "--reader",
      paramLabel = "SUFFIX=COMMAND",
      description =
          "A command that prints the text of such files; the word {} stands for the file.")
  Map<String, String> readers = new LinkedHashMap<>();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Of text files that are not Unicode, such as cp1251.")
  Optional<String> encoding = Optional.empty();

  /** Whether any of them is set. */
  public boolean areGiven() {
    return !exclude.isEmpty() || !include.isEmpty() || !readers.isEmpty() || encoding.isPresent();
  }

  /** Adds them to the options of the Python process. */
  public ObjectNode addTo(ObjectNode options) {
    exclude.forEach(options.putArray("exclude")::add);
    include.forEach(options.putArray("include")::add);
    readers.forEach(options.putObject("readers")::put);
    return options.put("encoding", encoding.orElse(null));
  }

  /** Completes the embedding of a new collection for files, to which no caller can add a prefix. */
  public static ObjectNode forFiles(ObjectNode embedding) {
    if (embedding.path("provider").asText().equals("onnx")
        && !embedding.has("query_prefix")
        && !embedding.has("document_prefix")) {
      PrefixHint.ofName(embedding.path("model").asText())
          .ifPresent(hint ->
              embedding.put("query_prefix", hint.query()).put("document_prefix", hint.document()));
    }
    return embedding.has("passages") ? embedding : embedding.put("passages", true);
  }
}
