package io.vecraft.bench.text;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.GeneratedTexts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text index of a shard compared with plain Lucene, on generated documents. They load in
 * parallel, and take turns on one thread for all else. Times are the processor time of the calling
 * thread: merges in the background are left out.
 */
public final class TextBench {
  private static final int BATCH = 10_000;
  private static final int WARM_UP_MAX = 15_000;

  /** Queries after each write in the part with writes. */
  private static final int QUERIES_PER_WRITE = 10;

  /** The queries are those of each shape, in each pass. */
  public record Plan(int documents, int queries, long seed) {}

  private record Shape(int words, int k) {}

  private static final List<Shape> SHAPES =
      List.of(new Shape(1, 10), new Shape(3, 10), new Shape(3, 100), new Shape(10, 100));

  private interface Work {
    void on(TextEngine engine) throws IOException;
  }

  private final Plan plan;
  private final Harness harness;
  private final ShardTextEngine vecraft;
  private final TextEngine lucene;
  private final GeneratedTexts texts;
  private final Random random;
  private final Table writes;
  private final Table sizes;
  private final Table searches;

  /** By the number of a document, the words that it has now. */
  private final int[] lengths;

  // Two symbols of the memory formula.
  private long versions;
  private long storedWords;

  private TextBench(Harness harness, Plan plan, ShardTextEngine vecraft, TextEngine lucene) {
    this.plan = plan;
    this.harness = harness;
    this.vecraft = vecraft;
    this.lucene = lucene;
    this.texts = new GeneratedTexts(plan.seed());
    this.random = new Random(plan.seed());
    String of = "%,d generated documents, processor time of one thread".formatted(plan.documents());
    this.writes = harness.table("text_writes", "Indexing: %s", of);
    this.sizes = harness.table("text_memory", "Memory of the index, outside the heap");
    this.lengths = new int[plan.documents()];
    this.searches = harness.table("text_queries", "Text queries: %s", of);
  }

  public static void run(Harness harness, Plan plan) throws IOException {
    harness.seed(plan.seed()).put("documents", plan.documents());
    try (var vecraft = new ShardTextEngine();
        TextEngine lucene = new LuceneTextEngine(harness.scratch("lucene"))) {
      new TextBench(harness, plan, vecraft, lucene).run();
    }
  }

  private void run() throws IOException {
    load("new", plan.documents(), true);
    warmUp();
    search("new");
    load("replaced", plan.documents() / 4, false);
    search("a quarter replaced");
    searchBesideWrites(/* warmUp= */ true);
    searchBesideWrites(/* warmUp= */ false);
    List.of(writes, sizes, searches).forEach(Table::show);
  }

  private void load(String name, int count, boolean isNew) throws IOException {
    var times = new Times();
    int step = isNew ? 1 : 4;
    for (int from = 0; from < count; from += BATCH) {
      harness.progress("text: %,d of %,d %s documents", from, count, name);
      int first = from;
      List<String> batch =
          IntStream.range(from, Math.min(from + BATCH, count))
              .mapToObj(i -> nextVersion(step * i))
              .toList();
      times.measureInParallel(engine -> {
        for (int i = 0; i < batch.size(); i++) {
          engine.write("d" + step * (first + i), batch.get(i), isNew);
        }
      });
    }
    times.measure(TextEngine::refresh);
    written(name, times, count);
  }

  private String nextVersion(int document) {
    String text = texts.document();
    int length = 1 + (int) text.chars().filter(c -> c == ' ').count();
    versions++;
    storedWords += length + lengths[document];
    lengths[document] = length;
    return text;
  }

  private void written(String name, Times times, int count) throws IOException {
    times.put(writes.row("documents", name), count);
    sizes
        .row("documents", name)
        .put("vecraft MB", vecraft.bytes() / 1e6)
        .put("formula MB", vecraft.bytesByFormula(versions, storedWords) / 1e6)
        .put("lucene MB", lucene.bytes() / 1e6)
        .put("vecraft segments", vecraft.segments())
        .put("lucene segments", lucene.segments());
  }

  /** Code that runs once for each query is compiled last, and one word spends most time there. */
  private void warmUp() throws IOException {
    harness.progress("text: warming up");
    search(SHAPES.getFirst(), Math.clamp(50L * plan.queries(), 0, WARM_UP_MAX), new Times());
  }

  /** The first of two passes warms up. */
  private void search(String state) throws IOException {
    harness.progress("text: queries, %s", state);
    List<Times> times = List.of();
    for (int pass = 0; pass < 2; pass++) {
      times = SHAPES.stream().map(_ -> new Times()).toList();
      for (int i = 0; i < SHAPES.size(); i++) {
        search(SHAPES.get(i), plan.queries(), times.get(i));
      }
    }
    for (int i = 0; i < SHAPES.size(); i++) {
      searched(state, SHAPES.get(i), times.get(i), plan.queries());
    }
  }

  private void search(Shape shape, int count, Times times) throws IOException {
    for (int done = 0; done < count; done += QUERIES_PER_WRITE) {
      List<String> queries =
          Stream.generate(() -> texts.query(shape.words()))
              .limit(Math.min(QUERIES_PER_WRITE, count - done))
              .toList();
      times.measure(engine -> {
        for (String query : queries) {
          var unused = engine.search(query, shape.k());
        }
      });
    }
  }

  private void searched(String state, Shape shape, Times times, int count) throws IOException {
    int compared = Math.min(count, 50);
    int same = 0;
    for (int i = 0; i < compared; i++) {
      String query = texts.query(shape.words());
      same += vecraft.search(query, shape.k()).equals(lucene.search(query, shape.k())) ? 1 : 0;
    }
    Table.Row row =
        searches.row("documents", state).put("words", shape.words()).put("k", shape.k());
    // Lucene's statistics keep counting replaced documents, so its scores then differ.
    times.put(row, count).put("same scores %", 100 * same / compared);
  }

  private void searchBesideWrites(boolean warmUp) throws IOException {
    harness.progress("text: queries beside writes");
    int rounds = Math.max(1, plan.queries() / QUERIES_PER_WRITE);
    var single = new Times();
    for (Shape shape : SHAPES) {
      var times = new Times();
      for (int round = 0; round < rounds; round++) {
        int document = random.nextInt(plan.documents());
        String text = nextVersion(document);
        single.measure(engine -> {
          engine.write("d" + document, text, false);
          engine.refresh();
        });
        search(shape, QUERIES_PER_WRITE, times);
      }
      if (!warmUp) {
        searched("beside writes", shape, times, rounds * QUERIES_PER_WRITE);
      }
    }
    if (!warmUp) {
      written("one, refreshed", single, rounds * SHAPES.size());
    }
  }

  /** The sums of both engines. */
  private final class Times {
    private long ours;
    private long theirs;
    private boolean oursFirst;

    void measure(Work work) throws IOException {
      // The first to run finds the code that both share in no cache.
      oursFirst = !oursFirst;
      ours += oursFirst ? nanos(work, vecraft) : 0;
      theirs += nanos(work, lucene);
      ours += oursFirst ? 0 : nanos(work, vecraft);
    }

    void measureInParallel(Work work) throws IOException {
      try (var thread = Executors.newSingleThreadExecutor()) {
        Future<Long> other = thread.submit(() -> nanos(work, lucene));
        ours += nanos(work, vecraft);
        theirs += other.get();
      } catch (ExecutionException e) {
        throw new IOException("Lucene has failed: " + e.getCause(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }

    private static long nanos(Work work, TextEngine engine) throws IOException {
      long began = Machine.threadNanos();
      work.on(engine);
      return Machine.threadNanos() - began;
    }

    Table.Row put(Table.Row row, int count) {
      return row.put("vecraft ms", ours / 1e6 / count)
          .put("lucene ms", theirs / 1e6 / count)
          .put("vecraft : lucene", (double) ours / theirs);
    }
  }
}
