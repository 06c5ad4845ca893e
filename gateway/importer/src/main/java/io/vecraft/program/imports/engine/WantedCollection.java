package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.imports.ImportRecord;
import java.util.Map;
import java.util.Optional;

/** What the user has asked the collection of an import to be. */
public interface WantedCollection {
  /**
   * The body that creates it.
   *
   * @param exported the definition of the collection that the file was exported from
   * @param first the first record with a vector, or else the first one, once the files are read
   */
  ObjectNode definition(Optional<ObjectNode> exported, Optional<ImportRecord> first);

  /**
   * The types by name of the fields that the schema of an existing collection lacks.
   *
   * @throws UsageException if the collection contradicts what was asked for
   */
  Map<String, String> additions(ImportTarget target);
}
