package io.vecraft.e2e.everything.feature;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Filter;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.model.Change;
import java.util.List;
import java.util.stream.IntStream;

/** Places, objects in arrays and long lists, which no definition names. */
public final class AutomaticIndexes implements Feature {
  @Override
  public void fill(ObjectNode record, Client client) {
    Dice dice = client.dice();
    ObjectNode metadata = record.withObjectProperty("metadata");
    if (!dice.oneIn(4)) {
      metadata.putObject("place").put("lat", dice.nextInt(8)).put("lon", dice.nextInt(8));
    }
    ArrayNode items = metadata.putArray("items");
    IntStream.range(0, dice.nextInt(3))
        .forEach(_ -> items.addObject().put("c", "c" + dice.nextInt(3)).put("s", dice.nextInt(3)));
    dice.ints(dice.oneIn(30) ? 70 : 1, 0, 200).forEach(metadata.putArray("readers")::add);
  }

  @Override
  public List<Filter> filters(Client client) {
    Dice dice = client.dice();
    int lat = dice.nextInt(8);
    int lon = dice.nextInt(8);
    String colour = "c" + dice.nextInt(3);
    int size = dice.nextInt(3);
    List<Integer> readers = dice.ints(80, 0, 400).boxed().toList();
    return List.of(
        // A degree is about 111 km here, so the circle has a place and its four neighbours.
        Filter.on(
            "place",
            "{'$geo':{'center':{'lat':%d,'lon':%d},'radius_m':130000}}".formatted(lat, lon),
            at ->
                Math.abs(at.get("lat").asInt() - lat) + Math.abs(at.get("lon").asInt() - lon) <= 1),
        Filter.on(
            "items",
            "{'$elem_match':{'c':'%s','s':{'$gte':%d}}}".formatted(colour, size),
            item -> item.get("c").asText().equals(colour) && item.get("s").asInt() >= size),
        Filter.on(
            "readers", "{'$in':%s}".formatted(readers), one -> readers.contains(one.asInt())));
  }

  @Override
  public void use(Client client) {
    Filters.list(client, client.dice().one(filters(client)), client.moment());
  }

  @Override
  public List<Maintenance> maintenance() {
    return List.of(new Scans());
  }

  /** Makes a shard large enough for an index, and repeats a filter until it has one. */
  private final class Scans implements Maintenance {
    private static final int ROUNDS_MAX = 12;
    private static final int READS = 30;

    @Override
    public boolean run(Database database, Client client) {
      String name = client.dice().one(Database.COLLECTIONS);
      String tenant = database.tenants().getLast();
      int kind = client.dice().nextInt(3);
      // Each delete of a missing record adds a row to its shard. A tenant has one shard.
      List<String> missing =
          IntStream.range(0, tenant.isEmpty() ? 3_000 : 800).mapToObj(n -> "missing" + n).toList();
      client.at(name, tenant, () -> Records.delete(client, missing));
      for (int round = 0; round < ROUNDS_MAX; round++) {
        if (round % 4 == 0) {
          // Other clients delete records, and a filter that reads few counts for nothing.
          client.at(name, tenant, () -> Records.upsert(client, allRecords(client)));
        }
        boolean exists =
            database.api().get("/collections/" + name).body().findValue("automatic_indexes")
                != null;
        for (int read = 0; read < READS; read++) {
          client.at(
              name, tenant, () -> Counts.count(client, filters(client).get(kind), client.moment()));
        }
        if (exists) {
          return true;
        }
      }
      return false;
    }

    private static List<Change> allRecords(Client client) {
      return Client.IDS.stream().map(id -> client.change(Change.UPSERT, id)).toList();
    }
  }
}
