package io.vecraft.journal.api;

import io.vecraft.proto.journal.CollectionDefinition;
import java.util.regex.Pattern;

/** The text field that a collection gets when its definition names none. */
public final class TextFields {
  /** Its path in the metadata, where the text of a record is kept too. */
  public static final String DEFAULT = "text";

  private static final Pattern LOCAL_MODEL = Pattern.compile("\"provider\"\\s*:\\s*\"onnx\"");

  private TextFields() {}

  /**
   * Whether a definition without text fields gets the default one. No definition of a released
   * program does, so such a program keeps its scores.
   */
  public static boolean areImplied(CollectionDefinition definition) {
    return definition.getDimension() == 0 || hasLocalModel(definition);
  }

  static boolean hasLocalModel(CollectionDefinition definition) {
    return LOCAL_MODEL.matcher(definition.getEmbeddingJson()).find();
  }
}
