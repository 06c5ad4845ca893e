package io.vecraft.coordinator.admin;

import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.StandbyEmbedding;
import java.util.List;

/** An embedding whose vectors stored records may lack: it is a new standby, or they wait for it. */
public record FillTarget(CollectionState collection, Embedding embedding) {
  /** One for each embedding, the serving one first. */
  public static List<FillTarget> of(CollectionState collection) {
    return Embedding.all(collection.getDefinition()).stream()
        .map(one -> new FillTarget(collection, one))
        .toList();
  }

  /** Whether it is a standby that is not ready. */
  public boolean isNew() {
    StandbyEmbedding standby = collection.getDefinition().getStandby();
    return !standby.getReady() && standby.getColumn().equals(embedding.column());
  }

  /** The records to embed. For a first embedding it also matches those whose text is blank. */
  Filter lacking(int featureLevel) {
    if (!isNew()) {
      return waitsFor(embedding);
    }
    Embedding serving = Embedding.serving(collection.getDefinition());
    Filter wanted =
        Standby.isFirst(collection.getDefinition())
            ? FillWriter.hasText()
            : new Filter.HasVector(serving.name());
    return new Filter.And(
        List.of(
            serving.isColumn() && featureLevel >= FeatureLevels.LATE_VECTORS
                ? new Filter.Or(List.of(wanted, waitsFor(serving)))
                : wanted,
            new Filter.Not(new Filter.HasVector(embedding.name()))));
  }

  private static Filter waitsFor(Embedding embedding) {
    return new Filter.HasVector(Embedding.pendingName(embedding.name()));
  }
}
