package io.vecraft.coordinator.admin;

import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.index.text.Analysis;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the revision of a collection's analysis. A request that names none never fails for it:
 * beside an older process it gets the first. Safe for concurrent use.
 *
 * <p>Only text fields raise the feature level, because only they store terms. So a collection of
 * vectors leaves the way back to an earlier release open.
 */
final class TextRevisions {
  private static final Logger LOG = LoggerFactory.getLogger(TextRevisions.class);
  private static final FeatureLevels.Need NEED = FeatureLevels.TEXT_REVISION;

  private final LevelRaiser levels;

  TextRevisions(LevelRaiser levels) {
    this.levels = levels;
  }

  /** The definition of a collection that does not exist yet, with its revision and spellings. */
  CollectionDefinition ofNew(WriteContext context, CollectionDefinition complete) {
    CollectionDefinition revised =
        complete.getTextRevision() == 0
            ? orFirst(context, TextFields.withRevision(complete, Analysis.REVISION))
            : named(context, complete);
    return SpellingDefaults.apply(revised, Set.of(), levels, context);
  }

  /** The definition after a change. */
  CollectionDefinition ofChanged(
      WriteContext context, CollectionDefinition old, Alteration alteration) {
    Set<String> stored = old.getTextFieldsMap().keySet();
    return SpellingDefaults.apply(revised(context, old, alteration), stored, levels, context);
  }

  private CollectionDefinition revised(
      WriteContext context, CollectionDefinition old, Alteration alteration) {
    CollectionDefinition changed = DefinitionRules.altered(old, alteration);
    if (alteration.values().getTextRevision() != 0) {
      return named(context, changed);
    }
    boolean firstFields = old.getTextFieldsCount() == 0 && changed.getTextFieldsCount() > 0;
    return firstFields && TextFields.revision(changed) > 1 ? orFirst(context, changed) : changed;
  }

  private CollectionDefinition named(WriteContext context, CollectionDefinition definition) {
    if (TextFields.revision(definition) > 1 && obstacle(context, definition).isPresent()) {
      levels.require(context, NEED);
    }
    return definition;
  }

  private CollectionDefinition orFirst(WriteContext context, CollectionDefinition definition) {
    Optional<String> obstacle = obstacle(context, definition);
    obstacle.ifPresent(
        why -> LOG.info("collection {} gets the text revision 1: {}", definition.getName(), why));
    return obstacle.isEmpty()
        ? definition
        : TextFields.withRevision(definition, 1).toBuilder().clearTextRevision().build();
  }

  private Optional<String> obstacle(WriteContext context, CollectionDefinition definition) {
    return definition.getTextFieldsCount() > 0
        ? levels.raise(context, NEED.level())
        : levels.obstacle(context, NEED.level());
  }
}
