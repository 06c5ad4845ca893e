package io.vecraft.program.role;

import io.vecraft.common.load.Admission;
import io.vecraft.program.assembly.EngineConfigs;
import io.vecraft.program.assembly.EngineLimit;
import java.util.HashMap;
import java.util.Map;

/**
 * The default limits of a journal node that shares its process. The journal gets a third of the
 * heap, requests and cached results get another, and the rest is left to storage.
 */
record SharedLimits(long heapBytes) {
  /** The journal gets one of so many parts of a volume that it shares with storage. */
  static final int DISK_PARTS = 3;

  private static final int HEAP_PARTS = 3;

  /** An append in flight is a message, an entry of the consensus log and a record of a segment. */
  private static final int IN_FLIGHT_PARTS = 4;

  /** Each partition has such a cache. */
  private static final int TAIL_CACHE_PARTS = 32;

  static SharedLimits ofProcess() {
    return new SharedLimits(Runtime.getRuntime().maxMemory());
  }

  /** The journal's limits, of which those that were given stay. */
  Map<EngineLimit, Long> journal(Map<EngineLimit, Long> given) {
    var limits = new HashMap<>(given);
    lower(limits, EngineLimit.JOURNAL_IN_FLIGHT_BYTES, IN_FLIGHT_PARTS);
    lower(limits, EngineLimit.TAIL_CACHE_BYTES, TAIL_CACHE_PARTS);
    return limits;
  }

  private void lower(Map<EngineLimit, Long> limits, EngineLimit limit, int parts) {
    limits.putIfAbsent(limit, Math.min(limit.byDefault(), heapBytes / HEAP_PARTS / parts));
  }

  /** The one budget of the requests of all roles. */
  Admission admission() {
    return Admission.ofProcess(heapBytes / HEAP_PARTS - EngineConfigs.query(Map.of()).cacheBytes());
  }
}
