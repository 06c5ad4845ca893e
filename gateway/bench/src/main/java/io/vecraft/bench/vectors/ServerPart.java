package io.vecraft.bench.vectors;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.EmbeddingSets;
import io.vecraft.bench.data.IndexVariant;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** How fast vectors become searchable through REST, and then the searches through that server. */
public final class ServerPart {
  private final Harness harness;
  private final BenchPlan plan;
  private final boolean searches;
  private final Table ingested;
  private final ProtocolLoad protocol;
  private final MixedLoad mixed;

  private ServerPart(Harness harness, BenchPlan plan, boolean searches) {
    this.harness = harness;
    this.plan = plan;
    this.searches = searches;
    String title =
        "Ingest through REST, batches of %d from %d connections, each acknowledged after fsync";
    ingested = harness.table("ingest", title, Api.BATCH, Api.WRITERS);
    protocol = new ProtocolLoad(harness, plan);
    mixed = new MixedLoad(harness, plan);
  }

  /** Measures with the embeddings of the plan, else with its generated sets. */
  public static void run(Harness harness, BenchPlan plan, boolean searches) throws IOException {
    var part = new ServerPart(harness, plan, searches);
    if (plan.embeddings().isPresent()) {
      Path set = EmbeddingSets.take(harness, plan, plan.embeddings().get());
      part.measure(DataSet.load(set));
      Harness.delete(set);
    } else {
      for (int dimension : plan.dimensions()) {
        part.measure(DataSet.generated(plan, dimension));
      }
    }
    List.of(part.ingested, part.protocol.table, part.mixed.table).forEach(Table::show);
  }

  private void measure(DataSet set) throws IOException {
    measure(set, "default", "");
    if (searches && !plan.quick() && !plan.onlyDefault()) {
      for (IndexVariant variant : IndexVariant.of(plan.layout())) {
        measure(set, variant.codes(), variant.settings());
      }
    }
  }

  private void measure(DataSet set, String codes, String settings) throws IOException {
    harness.progress("server: %s, codes %s", set.name(), codes);
    try (MeasuredServer server = start(harness, set, settings, false)) {
      ingest(server, set, ingested.row("set", set.name()).put("codes", codes));
      if (searches) {
        mixed.measure(server, set, codes);
      }
    }
    if (searches) {
      // Another process: the number of a server's threads follows from its cores at the start.
      try (MeasuredServer server = start(harness, set, settings, true)) {
        server.api().write(row -> set.base()[row], 0, set.base().length);
        server.api().awaitCount(set.base().length).awaitGraph();
        protocol.measure(server, set, codes);
      }
    }
  }

  /** A new server with an empty collection. Each of the further settings begins with a comma. */
  static MeasuredServer start(Harness harness, DataSet set, String settings, boolean oneCore)
      throws IOException {
    Harness.delete(harness.scratch("data"));
    var server = MeasuredServer.start(harness, "data", oneCore, MeasuredServer.WITHOUT_CACHE);
    try {
      String definition = "{\"dimension\":%d,\"metric\":\"%s\"%s}";
      server.api().define(definition, set.dimension(), set.metricName(), settings);
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private static void ingest(MeasuredServer server, DataSet set, Table.Row row) {
    int vectors = set.base().length;
    double cpu = server.cpuSeconds();
    long began = System.nanoTime();
    server.api().write(i -> set.base()[i], 0, vectors);
    long seen = server.api().count();
    double searchable = Machine.secondsSince(began);
    if (seen != vectors) {
      throw new IllegalStateException(seen + " of " + vectors + " vectors are stored");
    }
    server.api().awaitGraph();
    row.put("vectors", vectors)
        .put("searchable s", searchable)
        .put("searchable/s", vectors / searchable)
        .put("in graph s", Machine.secondsSince(began))
        .put("server cpu s", server.cpuSeconds() - cpu)
        .put("rss MiB", server.residentMib());
  }
}
