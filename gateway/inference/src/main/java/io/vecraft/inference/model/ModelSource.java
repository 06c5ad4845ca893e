package io.vecraft.inference.model;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A model as {@code --model} names it: {@code OWNER/NAME} or {@code OWNER/NAME@REVISION} of Hugging
 * Face, {@code DIR}, or {@code NAME=DIR}, where the name is {@code OWNER/NAME} or a former folder.
 *
 * @param name by which collections refer to it; that of a bare folder is its absolute path
 * @param folder has the files; empty for a model of Hugging Face
 * @param revision a branch, tag or commit of Hugging Face
 * @param precision in which it is downloaded and loaded; a collection may choose another
 */
public record ModelSource(
    String name, Optional<Path> folder, String revision, Precision precision) {
  /** The model of the quickstart and the examples. */
  public static final String EXAMPLE = "Xenova/all-MiniLM-L6-v2";

  static final String MAIN = "main";

  private static final String WORD = "[A-Za-z0-9][A-Za-z0-9._-]{0,95}";
  private static final String NAME = WORD + "/" + WORD;
  private static final Pattern FORMS =
      Pattern.compile("(" + NAME + ")(?:@(" + WORD + "(?:/" + WORD + "){0,3})|=(.+))?");

  /** Good models by their purpose, each in its fastest precision that was tested. */
  private static final Map<String, ModelSource> CHOSEN =
      Map.of(
          "english",
          new ModelSource(
              "sentence-transformers/all-MiniLM-L6-v2", Optional.empty(), MAIN, Precision.INT8),
          "multilingual",
          new ModelSource(
              "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2",
              Optional.empty(),
              MAIN,
              Precision.INT8));

  public ModelSource(String name, Optional<Path> folder, String revision) {
    this(name, folder, revision, Precision.AS_PUBLISHED);
  }

  /** The model that a word such as {@code english} stands for. */
  public static Optional<ModelSource> chosenFor(String purpose) {
    return Optional.ofNullable(CHOSEN.get(purpose));
  }

  /** The same model in another precision. */
  public ModelSource in(Precision other) {
    return new ModelSource(name, folder, revision, other);
  }

  /**
   * Reads one of the forms. A folder that exists takes precedence over a name of Hugging Face.
   *
   * @throws ModelException if the text has none of them
   */
  public static ModelSource parse(String text) {
    Matcher form = FORMS.matcher(text);
    if (text.isBlank() || text.chars().anyMatch(Character::isISOControl)) {
      throw new ModelException("the name of a model is empty or has control characters");
    }
    // A folder of documents may well be called english.
    if (Files.isDirectory(absolute(text))
        && (!CHOSEN.containsKey(text) || Files.exists(absolute(text).resolve("tokenizer.json")))) {
      return ofFolder(text, text);
    }
    if (CHOSEN.containsKey(text)) {
      return CHOSEN.get(text);
    }
    if (text.matches("[/.~].*")) {
      // The name of a folder may have an equals sign too.
      for (int at = text.indexOf('='); at >= 0; at = text.indexOf('=', at + 1)) {
        String folder = text.substring(at + 1);
        if (folder.startsWith("/") || (!folder.isEmpty() && Files.isDirectory(absolute(folder)))) {
          return ofFolder(text.substring(0, at), folder);
        }
      }
      return ofFolder(text, text);
    }
    if (!form.matches()) {
      throw new ModelException(
          "model %s is neither a folder nor a name of Hugging Face such as %s"
              .formatted(text, EXAMPLE));
    }
    return new ModelSource(
        form.group(1),
        Optional.ofNullable(form.group(3)).map(ModelSource::absolute),
        Optional.ofNullable(form.group(2)).orElse(MAIN));
  }

  private static ModelSource ofFolder(String name, String folder) {
    return new ModelSource(absolute(name).toString(), Optional.of(absolute(folder)), MAIN);
  }

  static boolean isHubName(String text) {
    return text.matches(NAME);
  }

  /** An absolute path; no shell expands a tilde after an equals sign or in a variable. */
  static Path absolute(String path) {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home", "/"));
    String expanded = path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
    return Path.of(expanded).toAbsolutePath().normalize();
  }

  /** The form that {@link #parse} reads, with an absolute path. */
  public String text() {
    for (Map.Entry<String, ModelSource> chosen : CHOSEN.entrySet()) {
      if (equals(chosen.getValue())) {
        return chosen.getKey();
      }
    }
    return folder
        .map(path -> path.toString().equals(name) ? name : name + "=" + path)
        .orElse(revision.equals(MAIN) ? name : name + "@" + revision);
  }
}
