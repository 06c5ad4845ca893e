package io.vecraft.coordinator.admin;

import com.google.common.base.Suppliers;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.TextField;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives new text fields their spellings, unless the request says otherwise or a process is older.
 */
final class SpellingDefaults {
  private static final Logger LOG = LoggerFactory.getLogger(SpellingDefaults.class);

  private SpellingDefaults() {}

  /**
   * The definition as it is stored. False has no value there, as older processes would refuse
   * searches of a field with an unknown setting.
   *
   * @param stored the text fields that the collection has already
   */
  static CollectionDefinition apply(
      CollectionDefinition definition,
      Set<String> stored,
      LevelRaiser levels,
      WriteContext context) {
    Supplier<Boolean> possible =
        Suppliers.memoize(() -> {
          Optional<String> obstacle = levels.raise(context, FeatureLevels.DOCUMENTS);
          obstacle.ifPresent(
              why -> LOG.info("collection {} gets no spellings: {}", definition.getName(), why));
          return obstacle.isEmpty();
        });
    // Revision 1 is chosen to behave as earlier releases do.
    boolean byDefault = TextFields.revision(definition) > 1;
    var result = definition.toBuilder();
    definition
        .getTextFieldsMap()
        .forEach((path, field) -> {
          boolean spellings =
              field.hasSpellings()
                  ? field.getSpellings()
                  : byDefault && !stored.contains(path) && possible.get();
          TextField.Builder own = field.toBuilder().clearSpellings();
          result.putTextFields(path, (spellings ? own.setSpellings(true) : own).build());
        });
    return result.build();
  }
}
