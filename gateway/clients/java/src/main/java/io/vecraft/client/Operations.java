package io.vecraft.client;

import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a {@link VecraftClient} and a {@link Session} can do. Methods wait for the
 * response and throw a {@link VecraftException} when the call failed; {@link #async} has the same
 * methods without waiting.
 */
public abstract class Operations {
  private final AsyncOperations async;

  Operations(AsyncOperations async) {
    this.async = async;
  }

  /** The same calls, which return futures. */
  public final AsyncOperations async() {
    return async;
  }

  /**
   * The same calls for the records of one tenant, in collections with {@linkplain
   * CollectionSpec#tenancy tenancy}. They share the connections and the session of these, so it is
   * cheap to ask for them in each request of an application.
   */
  public final Operations tenant(String name) {
    return new Operations(async.tenant(name)) {};
  }

  static VecraftException interrupted() {
    Thread.currentThread().interrupt();
    return Failure.local("interrupted", "the thread was interrupted");
  }

  /** Waits for a call; an interrupt ends it. */
  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      future.cancel(true);
      throw interrupted();
    } catch (ExecutionException e) {
      Throwable failure = e.getCause();
      if (failure instanceof VecraftException known) {
        // It was made on a thread of the client, whose stack says nothing about the caller.
        known.fillInStackTrace();
        throw known;
      }
      if (failure instanceof RuntimeException other) {
        throw other;
      }
      throw new CompletionException(failure);
    }
  }

  // --- reads ---

  /** Finds the best records for words, a vector, both, or another record. */
  public SearchResponse search(String collection, Search search) {
    return await(async.blocking().search(collection, search));
  }

  /**
   * Finds the nearest records to each query of {@link Search#nearestToEach} or {@link
   * Search#texts}, in one request and in one state of the collection. By default a server takes
   * 10,000 queries, and 100,000 for their number times {@code k}.
   */
  public SearchManyResponse searchMany(String collection, Search search) {
    return await(async.searchMany(collection, search));
  }

  /** Runs a query tree. */
  public SearchResponse query(String collection, Query query) {
    return await(async.query(collection, query));
  }

  /** Runs up to 100 query trees in one request; all see the same state of the collection. */
  public List<SearchResponse> queryMany(String collection, List<Query> queries) {
    return await(async.queryMany(collection, queries));
  }

  /** The terms that the text fields of a collection make of a text, if they have one language. */
  public Analysis analyze(String collection, String text) {
    return await(async.analyze(collection, text));
  }

  /** Measures the recall of the index, or how well variants of a search rank labelled queries. */
  public EvaluationResult evaluate(String collection, Evaluation evaluation) {
    return await(async.evaluate(collection, evaluation));
  }

  /** The terms that one text field makes of a text. */
  public Analysis analyzeField(String collection, String field, String text) {
    return await(async.analyzeField(collection, field, text));
  }

  /** The terms that a text field of this language would make of a text. */
  public Analysis analyzeAs(String collection, String language, String text) {
    return await(async.analyzeAs(collection, language, text));
  }

  /**
   * Reads a record.
   *
   * @throws NotFoundException if it does not exist
   */
  public StoredRecord get(String collection, String id) {
    return await(async.blocking().get(collection, id));
  }

  /**
   * Reads a record as fresh as needed, or of the past.
   *
   * @throws NotFoundException if it does not exist
   */
  public StoredRecord get(String collection, String id, Consistency consistency) {
    return await(async.blocking().get(collection, id, consistency));
  }

  /** Reads those of the records that exist, all of one instant. */
  public List<StoredRecord> getMany(String collection, Collection<String> ids) {
    return await(async.blocking().getMany(collection, ids));
  }

  /** Reads those of the records that exist, all of one instant. */
  public List<StoredRecord> getMany(
      String collection, Collection<String> ids, Consistency consistency) {
    return await(async.blocking().getMany(collection, ids, consistency));
  }

  /** Reads every record of one instant exactly once, whatever is written meanwhile. */
  public Stream<StoredRecord> scroll(String collection) {
    return scroll(collection, Scroll.ALL);
  }

  /**
   * Reads records of one instant, each exactly once, whatever is written meanwhile. The stream
   * reads the next page when it needs it.
   */
  public Stream<StoredRecord> scroll(String collection, Scroll scroll) {
    Iterator<StoredRecord> records =
        new Iterator<>() {
          private Optional<Scroll> next = Optional.of(scroll);
          private Iterator<StoredRecord> page = List.<StoredRecord>of().iterator();

          @Override
          public boolean hasNext() {
            while (!page.hasNext() && next.isPresent()) {
              RecordPage read = await(async.page(collection, next.get()));
              page = read.records().iterator();
              next = read.next();
            }
            return page.hasNext();
          }

          @Override
          public StoredRecord next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return page.next();
          }
        };
    int traits = Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.DISTINCT;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(records, traits), false);
  }

  /**
   * Waits until a collection that follows a table has the commits before an LSN of PostgreSQL.
   *
   * @return a timestamp at which the collection equals a snapshot with these commits
   * @throws DeadlineExceededException after the timeout, with the state of the follower
   */
  public long waitForLsn(String collection, String lsn, Duration timeout) {
    return await(async.waitForLsn(collection, lsn, timeout));
  }

  /** Counts the records. */
  public long count(String collection) {
    return await(async.count(collection));
  }

  /** Counts the records that match. */
  public long count(String collection, Filter filter) {
    return await(async.count(collection, filter));
  }

  /** Counts the records that match, or all with {@link Filter#ALL}. */
  public long count(String collection, Filter filter, Consistency consistency) {
    return await(async.count(collection, filter, consistency));
  }

  /** Reads all versions of a record, the newest first. */
  public List<VersionEntry> history(String collection, String id) {
    return await(async.history(collection, id));
  }

  /** Reads at most {@code limit} versions of a record, the newest first. */
  public List<VersionEntry> history(String collection, String id, int limit) {
    return await(async.history(collection, id, limit));
  }

  // --- writes ---

  /**
   * Writes one record; the server makes an id for {@link Upsert#NEW_ID}.
   *
   * @throws ConflictException if the precondition of the record does not hold
   */
  public WriteResult insert(String collection, Upsert record) {
    return await(async.blocking().insert(collection, record));
  }

  /**
   * Writes one record; the server makes an id for {@link Upsert#NEW_ID}.
   *
   * @throws ConflictException if the precondition of the record does not hold
   */
  public WriteResult insert(String collection, Upsert record, WriteOptions options) {
    return await(async.blocking().insert(collection, record, options));
  }

  /** Writes records; see {@link #upsert(String, Iterable, WriteOptions)}. */
  public BatchResult upsert(String collection, Upsert... records) {
    return upsert(collection, List.of(records));
  }

  /** Writes records; see {@link #upsert(String, Iterable, WriteOptions)}. */
  public BatchResult upsert(String collection, Iterable<? extends Upsert> records) {
    return await(async.blocking().upsert(collection, records));
  }

  /**
   * Writes records. Each of them has a separate outcome: see {@link BatchResult#conflicts}.
   *
   * <p>Up to 10,000 records and 64 MiB are one request; with passages, up to 1 MiB of text. More
   * are sent in several, one after the other, and an error says how many records were written
   * before it. {@link #upload(String, Stream, UploadOptions)} is faster for many records.
   */
  public BatchResult upsert(
      String collection, Iterable<? extends Upsert> records, WriteOptions options) {
    return await(async.blocking().upsert(collection, records, options));
  }

  /** Writes any number of records; see {@link #upload(String, Stream, UploadOptions)}. */
  public UploadReport upload(String collection, Iterator<? extends Upsert> records) {
    Stream<? extends Upsert> stream =
        StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(records, Spliterator.ORDERED), false);
    return upload(collection, stream, UploadOptions.create());
  }

  /** Writes any number of records; see {@link #upload(String, Stream, UploadOptions)}. */
  public UploadReport upload(String collection, Stream<? extends Upsert> records) {
    return upload(collection, records, UploadOptions.create());
  }

  /**
   * Writes any number of records in batches, several at a time, and closes the stream. Only the
   * batches in flight are in memory. Of several records with one id, the last one stays.
   *
   * @throws VecraftException if a batch failed. Its field names the record by its place in the
   *     stream; records before and after it may be written. Repeat the upload with the same {@link
   *     UploadOptions#requestId()} to complete it
   */
  public UploadReport upload(
      String collection, Stream<? extends Upsert> records, UploadOptions options) {
    return Uploader.run(async, collection, records, options);
  }

  /** Writes what a publisher sends; see {@link #upload(String, Stream, UploadOptions)}. */
  public UploadReport upload(
      String collection, Flow.Publisher<? extends Upsert> records, UploadOptions options) {
    return Uploader.run(async, collection, BlockingSubscriber.stream(records), options);
  }

  /**
   * Changes the metadata of a record.
   *
   * @throws NotFoundException if it does not exist
   * @throws ConflictException if it has another version than the patch asks for
   */
  public WriteResult patch(String collection, Patch patch) {
    return await(async.patch(collection, patch));
  }

  /**
   * Changes the metadata of a record.
   *
   * @throws NotFoundException if it does not exist
   * @throws ConflictException if it has another version than the patch asks for
   */
  public WriteResult patch(String collection, Patch patch, WriteOptions options) {
    return await(async.patch(collection, patch, options));
  }

  /**
   * Changes the metadata of the records that match now and do not change during the call. A null
   * value removes its key.
   */
  public PatchResult patchMatching(
      String collection, Filter filter, Map<String, ? extends @Nullable Object> metadata) {
    return await(async.patchMatching(collection, filter, metadata));
  }

  /** Changes the metadata of the records that match now and do not change during the call. */
  public PatchResult patchMatching(
      String collection,
      Filter filter,
      Map<String, ? extends @Nullable Object> metadata,
      WriteOptions options) {
    return await(async.patchMatching(collection, filter, metadata, options));
  }

  /** Deletes a record; one that does not exist is no error. */
  public WriteResult delete(String collection, String id) {
    return await(async.delete(collection, id));
  }

  /** Deletes a record; one that does not exist is no error. */
  public WriteResult delete(String collection, String id, WriteOptions options) {
    return await(async.delete(collection, id, options));
  }

  /**
   * Deletes a record if nothing has changed it since it was read.
   *
   * @throws ConflictException if it has another version
   */
  public WriteResult deleteIfVersion(String collection, String id, long version) {
    return await(async.deleteIfVersion(collection, id, version));
  }

  /**
   * Deletes a record if nothing has changed it since it was read.
   *
   * @throws ConflictException if it has another version
   */
  public WriteResult deleteIfVersion(
      String collection, String id, long version, WriteOptions options) {
    return await(async.deleteIfVersion(collection, id, version, options));
  }

  /**
   * Deletes records by their ids.
   *
   * @throws OutcomeUnknownException if a shard has not answered, so that some may be left
   */
  public DeleteResult deleteMany(String collection, Collection<String> ids) {
    return await(async.deleteMany(collection, ids));
  }

  /**
   * Deletes records by their ids.
   *
   * @throws OutcomeUnknownException if a shard has not answered, so that some may be left
   */
  public DeleteResult deleteMany(String collection, Collection<String> ids, WriteOptions options) {
    return await(async.deleteMany(collection, ids, options));
  }

  /** Deletes the records that match now and do not change during the call. */
  public DeleteResult deleteMatching(String collection, Filter filter) {
    return await(async.deleteMatching(collection, filter));
  }

  /** Deletes the records that match now and do not change during the call. */
  public DeleteResult deleteMatching(String collection, Filter filter, WriteOptions options) {
    return await(async.deleteMatching(collection, filter, options));
  }

  /** Applies operations in order. A condition that does not hold is the outcome of its item. */
  public WriteBatchResult write(String collection, WriteBatch batch) {
    return await(async.write(collection, batch));
  }

  /** Applies operations in order. A condition that does not hold is the outcome of its item. */
  public WriteBatchResult write(String collection, WriteBatch batch, WriteOptions options) {
    return await(async.write(collection, batch, options));
  }

  /**
   * Applies all writes at one instant, or none.
   *
   * @throws ConflictException if a precondition of one does not hold
   */
  public BatchResult transact(Transaction transaction) {
    return await(async.transact(transaction));
  }

  /**
   * Applies all writes at one instant, or none.
   *
   * @throws ConflictException if a precondition of one does not hold
   */
  public BatchResult transact(Transaction transaction, WriteOptions options) {
    return await(async.transact(transaction, options));
  }

  // --- collections, keys and the cluster ---

  /**
   * Creates a collection, or returns the one that exists; what the spec omits matches any value.
   *
   * @throws ConflictException if it exists and differs in a setting of the spec
   */
  public CollectionInfo createCollection(String name, CollectionSpec spec) {
    return await(async.createCollection(name, spec));
  }

  /**
   * Starts to embed all texts with a second model; {@link CollectionInfo#standby} shows the
   * progress.
   *
   * @param model such as {@link CollectionSpec#ofModel}; only its embedding counts
   */
  public CollectionInfo prepareEmbedding(String name, CollectionSpec model) {
    return await(async.prepareEmbedding(name, model));
  }

  /** Lets the two embeddings change places. The same call again is the rollback. */
  public CollectionInfo switchEmbedding(String name) {
    return await(async.switchEmbedding(name));
  }

  /** Removes the standby embedding: this cancels a change, or finishes it after the switch. */
  public CollectionInfo dropStandby(String name) {
    return await(async.dropStandby(name));
  }

  /** Changes a collection; see {@link CollectionSpec#changes}. */
  public CollectionInfo alterCollection(String name, CollectionSpec changes) {
    return await(async.alterCollection(name, changes));
  }

  /** Exchanges the names of two collections, at one moment for all readers. */
  public void swapCollections(String first, String second) {
    await(async.swapCollections(first, second));
  }

  /** Creates an alias, or moves it to another collection. */
  public void setAlias(String alias, String collection) {
    await(async.setAlias(alias, collection));
  }

  /**
   * Removes an alias; its collection stays.
   *
   * @throws NotFoundException if it does not exist
   */
  public void removeAlias(String alias) {
    await(async.removeAlias(alias));
  }

  /**
   * Removes and sets aliases, all or none.
   *
   * @param set for each alias the name of its collection
   */
  public void changeAliases(Map<String, String> set, Collection<String> remove) {
    await(async.changeAliases(set, remove));
  }

  /** Who the client's key or token is, and what it may do. */
  public Caller whoami() {
    return await(async.whoami());
  }

  /** Decides a call without making it. */
  public AccessDecision checkAccess(AccessCheck question) {
    return await(async.checkAccess(question));
  }

  /** The aliases, each with the name of its collection. */
  public Map<String, String> aliases() {
    return await(async.aliases());
  }

  /** The tenants of a collection that have records, each with their number. */
  public Map<String, Long> tenants(String collection) {
    return await(async.tenants(collection));
  }

  /** Deletes all records of a tenant. */
  public DeleteResult deleteTenant(String collection, String name) {
    return await(async.deleteTenant(collection, name));
  }

  /** Erases records from every moment at once, and later from every file. There is no undo. */
  public Erasure erase(String collection, EraseSpec what) {
    return await(async.erase(collection, what));
  }

  /** How far an erasure has come. */
  public Erasure erasure(String id) {
    return await(async.erasure(id));
  }

  /** The same after every place was inspected again. */
  public Erasure verifyErasure(String id) {
    return await(async.verifyErasure(id));
  }

  /**
   * Starts to remove versions that are older than the time-travel window, which the server also
   * does by itself when there are many.
   */
  public void compactCollection(String name) {
    await(async.compactCollection(name));
  }

  /** Deletes a collection with all of its records. */
  public void dropCollection(String name) {
    await(async.dropCollection(name));
  }

  /**
   * Describes a collection.
   *
   * @throws NotFoundException if it does not exist
   */
  public CollectionInfo collection(String name) {
    return await(async.collection(name));
  }

  /** Describes all collections. */
  public List<CollectionInfo> collections() {
    return await(async.collections());
  }

  /** Manages tokens, roles, users and groups, and keys with an expiry, an owner or a rotation. */
  public AccessOperations access() {
    return new AccessOperations(async.access());
  }

  /**
   * Creates an API key.
   *
   * @param grants {@code read}, {@code write} or {@code admin}, each alone or followed by {@code
   *     :COLLECTION}
   * @return the key with its secret, which no other call returns
   */
  public ApiKey createKey(String name, Collection<String> grants) {
    return await(async.createKey(name, grants));
  }

  /** The API keys that are valid. */
  public List<ApiKey> keys() {
    return await(async.keys());
  }

  /** Revokes an API key by its id. */
  public void revokeKey(String id) {
    await(async.revokeKey(id));
  }

  /**
   * Names the present moment, so that it can be restored by its name. Waits until the archive has
   * the moment.
   *
   * @throws ConflictException if the name is in use, or the server has no archive
   */
  public Snapshot createSnapshot(String name) {
    return await(async.createSnapshot(name));
  }

  /** Names the present moment; the server deletes the snapshot after that time. */
  public Snapshot createSnapshot(String name, Duration keep) {
    return await(async.createSnapshot(name, keep));
  }

  /** The snapshots, by name. */
  public List<Snapshot> snapshots() {
    return await(async.snapshots());
  }

  /**
   * Deletes a snapshot. Its moment can be restored until it leaves the archive's window.
   *
   * @throws NotFoundException if it does not exist
   */
  public void deleteSnapshot(String name) {
    await(async.deleteSnapshot(name));
  }

  /** What can be restored from the archive, and what is wrong with it. */
  public Map<String, @Nullable Object> archive() {
    return await(async.archive());
  }

  /**
   * A page of the audit log; it needs {@code audit.read}. {@link VecraftClient#stream} opens its
   * tail and its export.
   */
  public AuditPage audit(AuditQuery query) {
    return await(async.audit(query));
  }

  /**
   * What a request wrote, who sent it, and which replicas have applied it; in {@code reads}, what
   * the audit log has of its reads.
   */
  public Map<String, @Nullable Object> operation(String requestId) {
    return await(async.operation(requestId));
  }

  /** The nodes of the cluster, their replicas and how far those are behind. */
  public Map<String, @Nullable Object> cluster() {
    return await(async.cluster());
  }

  /**
   * Calls any route of the REST API. Session tokens are left to the caller.
   *
   * @throws VecraftException for a status of 400 and above, as all other methods
   */
  public RestResponse call(RestRequest request) {
    return await(async.blocking().call(request));
  }
}
