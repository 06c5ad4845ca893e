package io.vecraft.journal.api;

import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionDefinitionOrBuilder;
import io.vecraft.proto.journal.TextField;
import java.util.regex.Pattern;

/** The default text field of a collection, and the revision of its analysis. */
public final class TextFields {
  /** Its path in the metadata, where the text of a record is kept too. */
  public static final String DEFAULT = "text";

  /** The annotation that makes {@link #BY_WORDS} the mode of searches that name none. */
  public static final String SEARCH_MODE = "vecraft.search_mode";

  public static final String BY_WORDS = "text";

  /** The text field that the sync of a folder adds. */
  public static final String FILE_NAMES = "sync.names";

  private static final Pattern LOCAL_MODEL = Pattern.compile("\"provider\"\\s*:\\s*\"onnx\"");

  private TextFields() {}

  /**
   * Whether a definition without text fields gets the default one. No definition of a released
   * program does, so such a program keeps its scores.
   */
  public static boolean areImplied(CollectionDefinition definition) {
    return definition.getDimension() == 0
        || hasLocalModel(definition)
        || definition.getEmbeddingColumn().getPassages();
  }

  /** The revision of the analysis by which a collection reads words, in any field. */
  public static int revision(CollectionDefinitionOrBuilder definition) {
    int ofFields =
        definition.getTextFieldsMap().values().stream()
            .mapToInt(TextField::getRevision)
            .max()
            .orElse(0);
    return Math.max(1, ofFields == 0 ? definition.getTextRevision() : ofFields);
  }

  /** The definition with this revision, also in each text field. */
  public static CollectionDefinition withRevision(CollectionDefinition definition, int revision) {
    var changed = definition.toBuilder().setTextRevision(revision);
    definition
        .getTextFieldsMap()
        .forEach((path, field) ->
            changed.putTextFields(path, field.toBuilder().setRevision(revision).build()));
    return changed.build();
  }

  static boolean hasLocalModel(CollectionDefinition definition) {
    return LOCAL_MODEL.matcher(definition.getEmbeddingJson()).find();
  }

  /**
   * Whether hits can show the passages of their texts. A model without passages reads a text whole.
   */
  public static boolean hasPassages(CollectionDefinition definition) {
    return definition.getEmbeddingColumn().getPassages()
        || (definition.getEmbeddingJson().isEmpty() && definition.containsTextFields(DEFAULT));
  }

  /**
   * Whether they do so unasked. A record with a vector of its own usually is a passage already, and
   * a released program that leaves the text out must not get it as a passage.
   */
  public static boolean showsPassages(CollectionDefinition definition, boolean withMetadata) {
    return hasPassages(definition)
        && (definition.hasEmbeddingColumn()
            || (withMetadata && definition.getDimension() == 0 && definition.getVectorsCount() == 0)
            || definition.containsTextFields(FILE_NAMES));
  }
}
