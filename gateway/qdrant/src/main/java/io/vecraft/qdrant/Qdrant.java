package io.vecraft.qdrant;

import io.vecraft.edge.service.Services;

/**
 * Qdrant's API, which REST and gRPC share. Each method checks the caller's grants, and translates
 * one request into the call services. It blocks unless it returns {@link Staged}. Safe for
 * concurrent use.
 */
public final class Qdrant {
  /** What the server calls itself. */
  public static final String TITLE = "Vecraft";

  /** The release of Qdrant whose API this is; clients compare it with their own. */
  public static final String VERSION = "1.19.0";

  /** The commit of that release in Qdrant's repository. */
  public static final String COMMIT = "74f3e85b9473c62560006c043e13737ce6b48412";

  private final CollectionCalls collections;
  private final IndexCalls indexes;
  private final AliasCalls aliases;
  private final WriteCalls writes;
  private final ReadCalls reads;
  private final QueryCalls queries;

  public Qdrant(Services services) {
    var database = new Database(services);
    collections = new CollectionCalls(database);
    indexes = new IndexCalls(database);
    aliases = new AliasCalls(database);
    writes = new WriteCalls(database);
    reads = new ReadCalls(database);
    queries = new QueryCalls(database);
  }

  public CollectionCalls collections() {
    return collections;
  }

  public IndexCalls indexes() {
    return indexes;
  }

  public AliasCalls aliases() {
    return aliases;
  }

  public WriteCalls writes() {
    return writes;
  }

  public ReadCalls reads() {
    return reads;
  }

  public QueryCalls queries() {
    return queries;
  }
}
