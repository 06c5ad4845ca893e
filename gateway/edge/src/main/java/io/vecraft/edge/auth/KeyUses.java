package io.vecraft.edge.auth;

import com.google.common.primitives.Longs;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.journal.catalog.store.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hour in which each key was last used. Gateways share it through the metadata store, since its
 * loss does no harm and the journal keeps every record for ever. Safe for concurrent use.
 */
public final class KeyUses {
  private static final Logger LOG = LoggerFactory.getLogger(KeyUses.class);
  private static final String PREFIX = "key-uses/";
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();
  private static final long FORGET_MS = Duration.ofDays(1).toMillis();

  private final Optional<MetaStore> store;
  private final Map<String, Long> here = new ConcurrentHashMap<>();

  KeyUses(Optional<MetaStore> store) {
    this.store = store;
  }

  void used(String id) {
    long hourMs = System.currentTimeMillis() / HOUR_MS * HOUR_MS;
    Long known = here.get(id);
    if (known == null || known < hourMs) {
      here.put(id, hourMs);
    }
  }

  /** The beginning of that hour by id; while the store is away, only the uses at this gateway. */
  public Map<String, Long> all() {
    var all = new HashMap<>(here);
    try {
      store.ifPresent(s -> stored(s).forEach((id, hourMs) -> all.merge(id, hourMs, Math::max)));
    } catch (MetaStoreException e) {
      LOG.warn("the last uses of keys at other gateways cannot be read: {}", e.getMessage());
    }
    return all;
  }

  /** Stores the newer uses, and forgets keys that are gone. */
  void flush(Predicate<String> exists) {
    here.keySet().removeIf(exists.negate());
    if (store.isEmpty() || here.isEmpty()) {
      return;
    }
    MetaStore meta = store.get();
    Map<String, Long> stored = stored(meta);
    here.forEach((id, hourMs) -> {
      if (hourMs > stored.getOrDefault(id, 0L)) {
        meta.put(PREFIX + id, Longs.toByteArray(hourMs));
      }
    });
    // A key that was used lately may only be too new for the catalog here.
    long old = System.currentTimeMillis() - FORGET_MS;
    stored.forEach((id, hourMs) -> {
      if (hourMs < old && !exists.test(id)) {
        meta.transact(Transaction.builder().delete(PREFIX + id).build());
      }
    });
  }

  private static Map<String, Long> stored(MetaStore meta) {
    var byId = new HashMap<String, Long>();
    for (MetaStore.Entry entry : meta.list(PREFIX)) {
      byId.put(entry.key().substring(PREFIX.length()), Longs.fromByteArray(entry.value()));
    }
    return byId;
  }
}
