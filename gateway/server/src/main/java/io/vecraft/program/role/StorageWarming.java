package io.vecraft.program.role;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.text.Analysis;
import io.vecraft.journal.api.Tenants;
import io.vecraft.program.assembly.StoredWords;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.rpc.WireBytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the replicas of a storage node in turn, so that the JVM compiles that code and the
 * indexes are read before clients need them. A storage node has only some shards of a collection,
 * so it cannot search through a gateway as a single node does. Safe for concurrent use.
 */
final class StorageWarming implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageWarming.class);
  private static final int SEARCHES = 20_000;

  /** Searches of one replica before the next one has its turn. */
  private static final int BURST = 200;

  private static final int LIMIT = 10;

  /**
   * How a node warms up.
   *
   * @param preload reads the indexes of the node
   * @param searches the time for searches; zero switches all warming off
   * @param longest the time after which the node serves, however cold it is
   */
  record Plan(Runnable preload, Duration searches, Duration longest) {
    /** A slow disk or a large backlog must not hold up a rolling update for longer. */
    Plan(Runnable preload, Duration searches) {
      this(preload, searches, Duration.ofMinutes(5));
    }
  }

  private final StorageNode node;
  private final Deadline end;
  private final Deadline latestEnd;
  private final Random random = new Random(1);
  private final Thread verifier;
  private final Thread searcher;
  private volatile boolean stopped;
  private volatile int searches;

  /** Starts the searches, and in parallel the reading of the indexes. */
  StorageWarming(StorageNode node, Plan plan) {
    this.node = node;
    this.end = Deadline.afterMillis(plan.searches().toMillis());
    this.latestEnd = Deadline.afterMillis(plan.longest().toMillis());
    this.verifier = Threads.startOnPlatform("verifying", plan.preload());
    this.searcher = Threads.startOnPlatform("warming", this::run);
  }

  /** Whether the indexes are read, and the searches have ended or have used their time. */
  boolean isOver() {
    return (!verifier.isAlive() || isOverdue()) && (end.passed() || !searcher.isAlive());
  }

  /** Whether the node has to serve although it may be cold. The reading continues. */
  boolean isOverdue() {
    return latestEnd.passed();
  }

  /** Whether the indexes are read, or are within that time. */
  boolean hasReadIndexes(Duration wait) throws InterruptedException {
    return verifier.join(wait);
  }

  int searches() {
    return searches;
  }

  private boolean continues() {
    return !stopped && searches < SEARCHES && !end.passed();
  }

  private void run() {
    var waiting = new ArrayDeque<>(node.readers());
    while (continues() && !waiting.isEmpty()) {
      ShardReader replica = waiting.remove();
      if (replica.isGraphPostponed()) {
        // Its scans would end the postponing, and throttle the import.
        continue;
      }
      int before = searches;
      try {
        node.catalog().collection(replica.shard().collectionId()).ifPresent(c -> burst(c, replica));
      } catch (VecraftException e) {
        LOG.debug("shard {} is not warmed: {}", replica.shard(), e.toString());
      }
      if (searches > before) {
        waiting.add(replica);
      }
    }
    LOG.info("warmed up with {} searches", searches);
  }

  private void burst(CollectionState collection, ShardReader replica) {
    CollectionDefinition definition = collection.getDefinition();
    long asOf = replica.frontier();
    List<RecordView> samples = samples(replica, definition.getDimension(), asOf);
    StoredWords words =
        definition.getTextFieldsCount() == 0
            ? StoredWords.NONE
            : StoredWords.NONE.renewed(collection, replica, 0);
    for (int i = 0; i < BURST && continues(); i++) {
      RecordReader reader = replica;
      ShardTasks.Builder tasks = ShardTasks.newBuilder();
      if (!samples.isEmpty()) {
        RecordView sample = samples.get(i % samples.size());
        reader =
            definition.getTenancy() ? replica.ofTenant(Tenants.tenantOf(sample.id())) : replica;
        tasks = nearest(sample.vector());
      }
      if (!words.words().isEmpty()) {
        tasks
            .addTasksBuilder()
            .getTextBuilder()
            .setLimit(LIMIT)
            .setQuery(text(definition, words.query(random)));
      }
      if (tasks.getTasksCount() > 0) {
        search(reader, tasks, asOf);
        searches++;
      }
    }
  }

  /** Records in a random direction. A scroll would build an order of all ids. */
  private List<RecordView> samples(ShardReader replica, int dimension, long asOf) {
    float[] ones = new float[dimension];
    Arrays.fill(ones, 1);
    return dimension == 0 ? List.of() : search(replica, nearest(ones), asOf);
  }

  private List<RecordView> search(RecordReader reader, ShardTasks.Builder tasks, long asOf) {
    TaskResults found = reader.run(tasks.build(), asOf, end);
    return reader.get(found.getResults(0).getRanked().getIdsList(), asOf, Include.ALL);
  }

  /** Each query is another variation, so that they walk through more of the graph. */
  private ShardTasks.Builder nearest(float[] stored) {
    float[] query = new float[stored.length];
    for (int i = 0; i < query.length; i++) {
      query[i] = stored[i] * random.nextFloat(-0.5f, 1);
    }
    ShardTasks.Builder tasks = ShardTasks.newBuilder();
    tasks
        .addTasksBuilder()
        .getNearestBuilder()
        .setLimit(LIMIT)
        .getQueryBuilder()
        .getVectorBuilder()
        .setDense(WireBytes.of(query));
    return tasks;
  }

  private static TextQuery text(CollectionDefinition definition, String words) {
    var query = TextQuery.newBuilder();
    definition
        .getTextFieldsMap()
        .forEach((name, field) ->
            query
                .addFieldsBuilder()
                .setField(name)
                .setDefinition(field)
                .addAllTerms(
                    Analysis.of(field.getLanguage(), field.getRevision())
                        .rankingTerms(words, LIMIT)
                        .terms()));
    return query.build();
  }

  /** Starts no further search. The indexes are still verified. */
  void stop() {
    stopped = true;
  }

  /** Waits for the search in flight: an interrupt would close the files that it reads. */
  @Override
  public void close() throws InterruptedException {
    stop();
    verifier.interrupt();
    verifier.join();
    searcher.join();
  }
}
