package io.vecraft.e2e.sim;

import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/**
 * Requests that write a record of each child without a transaction. Their attempts are routed by
 * old and new catalogs, and some parts are never sent. The records are not in the history.
 */
final class SimBatches implements SimNetwork.Endpoint {
  static final String PRINCIPAL = "batches";

  private static final int ATTEMPTS = 24;
  private static final List<String> IDS = SimCollection.ids("b");

  private final SimWorld world;
  private final List<List<SimCollection.Home>> catalogs = new ArrayList<>();
  private final List<Part> acknowledged = new ArrayList<>();

  private record Part(String request, String id, long stamp) {}

  SimBatches(SimWorld world) {
    this.world = world;
  }

  @Override
  public boolean alive() {
    return true;
  }

  /** Makes the next attempt, at one of the newest requests. */
  void start() {
    SimLoop loop = world.loop();
    catalogs.add(world.collection().homes());
    List<SimCollection.Home> homes = loop.chance(0.4) ? loop.pick(catalogs) : catalogs.getLast();
    String request = "batch-" + (catalogs.size() / 6 + loop.between(0, 1));
    boolean apart = loop.chance(0.5);
    var groups = new TreeMap<Integer, List<Integer>>();
    for (int key = 0; key < homes.size(); key++) {
      groups
          .computeIfAbsent(
              apart ? homes.get(key).detached() : homes.get(key).partition(),
              _ -> new ArrayList<>())
          .add(key);
    }
    groups.values().stream()
        .filter(_ -> loop.chance(0.7))
        .forEach(keys -> send(request, keys, homes));
    if (catalogs.size() < ATTEMPTS) {
      loop.after(loop.between(1, 200), this::start);
    }
  }

  private void send(String request, List<Integer> keys, List<SimCollection.Home> homes) {
    var append =
        Append.newBuilder()
            .setRequestId(request)
            .setRequestDigest(ByteString.copyFromUtf8(request))
            .setPrincipal(PRINCIPAL);
    for (int key : keys) {
      append
          .addOperationsBuilder()
          .setCollectionId(SimCollection.ID)
          .setShardEpoch(homes.get(key).epoch())
          .setDetachedShard(homes.get(key).detached())
          .getUpsertBuilder()
          .setId(IDS.get(key));
    }
    world
        .network()
        .watch(
            world
                .journal()
                .append(this, homes.get(keys.getFirst()).partition(), append.build())
                .thenAccept(result -> {
                  if (!result.hasFailure()) {
                    keys.forEach(key ->
                        acknowledged.add(new Part(request, IDS.get(key), result.getStamp())));
                  }
                }));
  }

  /** Fails if a write is in the logs twice, or was acknowledged and is not there. */
  void check() {
    var logged = new HashMap<String, Long>();
    for (SimPartition partition : world.journal().partitions()) {
      for (Record record : partition.records()) {
        for (Operation write : record.getOperationsList()) {
          if (record.getPrincipal().equals(PRINCIPAL)
              && logged.put(record.getRequestId() + write.getUpsert().getId(), record.getStamp())
                  != null) {
            throw new IllegalStateException("twice in the log: " + record);
          }
        }
      }
    }
    for (Part part : acknowledged) {
      if (logged.getOrDefault(part.request() + part.id(), 0L) != part.stamp()) {
        throw new IllegalStateException("acknowledged and not in the log: " + part);
      }
    }
  }
}
