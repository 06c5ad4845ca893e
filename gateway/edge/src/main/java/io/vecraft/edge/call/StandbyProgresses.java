package io.vecraft.edge.call;

import com.google.protobuf.InvalidProtocolBufferException;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.journal.catalog.store.Transaction;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.StandbyProgress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far each standby embedding is filled, for the descriptions of all gateways. */
record StandbyProgresses(MetaStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyProgresses.class);
  private static final String PREFIX = "standby/progress/";

  static String key(CollectionState collection) {
    return PREFIX + collection.getId() + "/" + collection.getDefinition().getLastColumn();
  }

  /** Empty before the first count, and while the store does not answer. */
  Optional<StandbyProgress> of(CollectionState collection) {
    try {
      Optional<MetaStore.Entry> entry = store.get(key(collection));
      return entry.isEmpty()
          ? Optional.empty()
          : Optional.of(StandbyProgress.parseFrom(entry.get().value()));
    } catch (MetaStoreException | InvalidProtocolBufferException e) {
      LOG.debug("the progress of a standby embedding cannot be read", e);
      return Optional.empty();
    }
  }

  void put(CollectionState collection, StandbyProgress progress) {
    change(Transaction.builder().put(key(collection), progress.toByteArray()).build());
  }

  void remove(String key) {
    change(Transaction.builder().delete(key).build());
  }

  private void change(Transaction change) {
    try {
      store.transact(change);
    } catch (MetaStoreException e) {
      LOG.debug("the progress of a standby embedding is not stored", e);
    }
  }
}
