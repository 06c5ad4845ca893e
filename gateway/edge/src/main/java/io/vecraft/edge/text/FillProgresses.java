package io.vecraft.edge.text;

import com.google.protobuf.InvalidProtocolBufferException;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.journal.catalog.store.Transaction;
import io.vecraft.proto.journal.StandbyProgress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far each embedding is filled, for the descriptions of all gateways. */
public record FillProgresses(MetaStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(FillProgresses.class);
  private static final String PREFIX = "standby/progress/";

  public static String key(FillTarget target) {
    return PREFIX + target.collection().getId() + "/" + target.embedding().column().getNumber();
  }

  /** Empty before the first count, and while the store does not answer. */
  public Optional<StandbyProgress> of(FillTarget target) {
    try {
      Optional<MetaStore.Entry> entry = store.get(key(target));
      return entry.isEmpty()
          ? Optional.empty()
          : Optional.of(StandbyProgress.parseFrom(entry.get().value()));
    } catch (MetaStoreException | InvalidProtocolBufferException e) {
      LOG.debug("the progress of an embedding cannot be read", e);
      return Optional.empty();
    }
  }

  void put(FillTarget target, StandbyProgress progress) {
    change(Transaction.builder().put(key(target), progress.toByteArray()).build());
  }

  public void remove(String key) {
    change(Transaction.builder().delete(key).build());
  }

  private void change(Transaction change) {
    try {
      store.transact(change);
    } catch (MetaStoreException e) {
      LOG.debug("the progress of an embedding is not stored", e);
    }
  }
}
