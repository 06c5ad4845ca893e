package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.client.RestRequest.RecordCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that {@link Operations} has, without waiting. Get it by {@link Operations#async}.
 *
 * <p>Every failure completes the future: with a {@link VecraftException}, also for arguments that
 * are refused before anything is sent. Cancelling a future ends its request; a write may then have
 * been applied.
 */
public final class AsyncOperations {
  private static final int IDS_MAX = 10_000;
  private static final int IDS_OF_PART = 2_000;

  private final Connection connection;
  private final Optional<SessionTokens> session;
  private final RecordParts.Limits limits;
  private final Optional<String> tenant;

  /** A thread that will wait for the futures, and so may as well send the requests. */
  private final @Nullable Thread waiting;

  AsyncOperations(
      Connection connection, Optional<SessionTokens> session, RecordParts.Limits limits) {
    this(connection, session, limits, Optional.empty(), null);
  }

  private AsyncOperations(
      Connection connection,
      Optional<SessionTokens> session,
      RecordParts.Limits limits,
      Optional<String> tenant,
      @Nullable Thread waiting) {
    this.connection = connection;
    this.session = session;
    this.limits = limits;
    this.tenant = tenant;
    this.waiting = waiting;
  }

  /** The same calls, which block this thread where that is faster. */
  AsyncOperations blocking() {
    return new AsyncOperations(connection, session, limits, tenant, Thread.currentThread());
  }

  /** See {@link Operations#tenant}. It throws at once if the name is none of a tenant. */
  public AsyncOperations tenant(String name) {
    return new AsyncOperations(connection, session, limits, Optional.of(Checks.tenant(name)), null);
  }

  <T> CompletableFuture<T> send(Supplier<Call<T>> call) {
    return later(() -> {
      Call<T> made = tenant.isPresent() ? call.get().ofTenant(tenant.get()) : call.get();
      return connection.send(made, session, Thread.currentThread().equals(waiting));
    });
  }

  /** The work, or what it throws as a failed future. */
  private static <T> CompletableFuture<T> later(Supplier<CompletableFuture<T>> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static String path(String collection) {
    return "/v1/collections/" + RestRequest.encode(Checks.collection(collection));
  }

  private static RestRequest post(
      String collection, String call, Map<String, ?> body, Consistency consistency) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>(body);
    fields.putAll(consistency.fields());
    return RestRequest.of("POST", path(collection) + call).json(fields);
  }

  private static RestRequest record(
      RecordCall call, String collection, String id, Map<String, ?> parameters) {
    return RestRequest.of(
        call, Checks.collection(collection), Checks.recordId(id, "id"), parameters);
  }

  // --- reads ---

  /** See {@link Operations#search}. */
  public CompletableFuture<SearchResponse> search(String collection, Search search) {
    if (search.isBatch()) {
      return CompletableFuture.failedFuture(
          Failure.invalid("search", "the search has a list of queries: call searchMany"));
    }
    if (search.like().isPresent()) {
      return get(collection, search.like().get(), search.consistency())
          .thenCompose(record -> search(collection, search.vectorOf(record)));
    }
    return send(() ->
        Call.read(
            post(collection, "/search", search.body(), search.consistency()),
            search.consistency(),
            SearchResponse::of));
  }

  /** See {@link Operations#searchMany}. */
  public CompletableFuture<SearchManyResponse> searchMany(String collection, Search search) {
    if (!search.isBatch()) {
      return CompletableFuture.failedFuture(
          Failure.invalid("search", "Search.nearestToEach or Search.texts is needed"));
    }
    CompletableFuture<SearchManyResponse> sent =
        send(() ->
            Call.read(
                post(collection, "/search/batch", search.body(), search.consistency()),
                search.consistency(),
                SearchManyResponse::of));
    CompletableFuture<SearchManyResponse> explained =
        sent.exceptionallyCompose(e -> CompletableFuture.failedFuture(BatchSearch.explained(e)));
    // Cancelling a dependent future would not end the request.
    var unused = explained.whenComplete((response, failure) -> sent.cancel(true));
    return explained;
  }

  /** See {@link Operations#query}. */
  public CompletableFuture<SearchResponse> query(String collection, Query query) {
    return send(() -> queryCall(collection, query, SearchResponse::of));
  }

  /** See {@link Operations#queryMany}. */
  public CompletableFuture<List<SearchResponse>> queryMany(String collection, List<Query> queries) {
    return send(() -> queryCall(collection, Query.joined(queries), SearchResponse::ofEach));
  }

  private static <T> Call<T> queryCall(String collection, Query query, Function<Answer, T> parse) {
    Consistency level = query.consistency();
    return Call.read(post(collection, "/query", query.body(), level), level, parse);
  }

  /** See {@link Operations#evaluate}. */
  public CompletableFuture<EvaluationResult> evaluate(String collection, Evaluation evaluation) {
    Consistency level = evaluation.consistency();
    return send(() ->
        Call.read(
            post(collection, "/evaluate", evaluation.body(), level), level, EvaluationResult::of));
  }

  /** See {@link Operations#analyze}. */
  public CompletableFuture<Analysis> analyze(String collection, String text) {
    return analyzed(collection, Map.of("text", text));
  }

  /** See {@link Operations#analyzeField}. */
  public CompletableFuture<Analysis> analyzeField(String collection, String field, String text) {
    return analyzed(collection, Map.of("text", text, "field", field));
  }

  /** See {@link Operations#analyzeAs}. */
  public CompletableFuture<Analysis> analyzeAs(String collection, String language, String text) {
    return analyzed(collection, Map.of("text", text, "language", language));
  }

  private CompletableFuture<Analysis> analyzed(String collection, Map<String, ?> body) {
    return send(() ->
        Call.of(
            Call.Kind.INFO, post(collection, "/analyze", body, Consistency.DEFAULT), Analysis::of));
  }

  /** See {@link Operations#get(String, String)}. */
  public CompletableFuture<StoredRecord> get(String collection, String id) {
    return get(collection, id, Consistency.DEFAULT);
  }

  /** See {@link Operations#get(String, String, Consistency)}. */
  public CompletableFuture<StoredRecord> get(
      String collection, String id, Consistency consistency) {
    return send(() ->
        Call.read(
            record(RecordCall.GET, collection, id, consistency.fields()),
            consistency,
            answer -> StoredRecord.of(answer.body())));
  }

  /** See {@link Operations#waitForLsn}. */
  public CompletableFuture<Long> waitForLsn(String collection, String lsn, Duration timeout) {
    var withoutTenant = new AsyncOperations(connection, session, limits);
    return later(
        () -> new LsnWait(withoutTenant, connection::warn, collection, lsn, timeout).start());
  }

  /** See {@link Operations#getMany(String, Collection)}. */
  public CompletableFuture<List<StoredRecord>> getMany(String collection, Collection<String> ids) {
    return getMany(collection, ids, Consistency.DEFAULT);
  }

  /** See {@link Operations#getMany(String, Collection, Consistency)}. */
  public CompletableFuture<List<StoredRecord>> getMany(
      String collection, Collection<String> ids, Consistency consistency) {
    AtomicReference<Consistency> moment = new AtomicReference<>(consistency);
    return later(() -> InOrder.run(parts(ids).iterator(), part -> page(collection, part, moment)))
        .thenApply(pages -> pages.stream().flatMap(page -> page.records().stream()).toList());
  }

  /** Records of the moment; the first page decides which that is for those after it. */
  private CompletableFuture<RecordPage> page(
      String collection, List<String> ids, AtomicReference<Consistency> moment) {
    return send(() -> {
      Consistency consistency = moment.get();
      return Call.read(
          post(collection, "/vectors/get", Map.of("ids", ids), consistency),
          consistency,
          answer -> {
            RecordPage page = RecordPage.of(answer, Optional.empty());
            if (!consistency.isPast()) {
              moment.set(Consistency.asOf(page.asOf()));
            }
            return page;
          });
    });
  }

  /** Ids in lists that one request may have. */
  private static List<List<String>> parts(Collection<String> ids) {
    List<String> all = new ArrayList<>(ids.size());
    for (String id : ids) {
      all.add(Checks.recordId(id, "ids[" + all.size() + "]"));
    }
    List<List<String>> parts = new ArrayList<>();
    int size = all.size() <= IDS_MAX ? IDS_MAX : IDS_OF_PART;
    for (int from = 0; from < all.size(); from += size) {
      parts.add(all.subList(from, Math.min(from + size, all.size())));
    }
    return parts;
  }

  /** One page of {@link Operations#scroll}; {@link RecordPage#next} reads the one after it. */
  public CompletableFuture<RecordPage> page(String collection, Scroll scroll) {
    return send(() -> {
      RestRequest request =
          post(collection, "/vectors/scroll", scroll.body(), scroll.consistency());
      return scroll.isContinued()
          ? Call.of(Call.Kind.INFO, request, answer -> RecordPage.of(answer, Optional.of(scroll)))
          : Call.read(
              request, scroll.consistency(), answer -> RecordPage.of(answer, Optional.of(scroll)));
    });
  }

  /** See {@link Operations#count(String)}. */
  public CompletableFuture<Long> count(String collection) {
    return count(collection, Filter.ALL, Consistency.DEFAULT);
  }

  /** See {@link Operations#count(String, Filter)}. */
  public CompletableFuture<Long> count(String collection, Filter filter) {
    return count(collection, filter, Consistency.DEFAULT);
  }

  /** See {@link Operations#count(String, Filter, Consistency)}. */
  public CompletableFuture<Long> count(String collection, Filter filter, Consistency consistency) {
    return send(() ->
        Call.read(
            post(collection, "/vectors/count", Map.of("filters", filter), consistency),
            consistency,
            answer -> number(answer.body(), "count")));
  }

  private static long number(JsonNode body, String field) {
    if (!body.path(field).isIntegralNumber()) {
      throw new IllegalStateException("no " + field);
    }
    return body.path(field).longValue();
  }

  /** See {@link Operations#history(String, String)}. */
  public CompletableFuture<List<VersionEntry>> history(String collection, String id) {
    return HistoryPage.all(parameters -> history(collection, id, parameters, HistoryPage::of));
  }

  /** See {@link Operations#history(String, String, int)}. */
  public CompletableFuture<List<VersionEntry>> history(String collection, String id, int limit) {
    return HistoryPage.newest(
        limit, parameters -> history(collection, id, parameters, HistoryPage::of));
  }

  private <T> CompletableFuture<T> history(
      String collection, String id, Map<String, ?> parameters, Function<Answer, T> parse) {
    return send(() ->
        Call.of(Call.Kind.OWN_READ, record(RecordCall.HISTORY, collection, id, parameters), parse));
  }

  // --- writes ---

  private static <T> Call<T> write(
      RestRequest request, WriteOptions options, Function<Answer, T> parse) {
    return Call.of(Call.Kind.WRITE, request.requestId(options.idOrNew()), parse);
  }

  /** See {@link Operations#insert(String, Upsert)}. */
  public CompletableFuture<WriteResult> insert(String collection, Upsert record) {
    return insert(collection, record, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#insert(String, Upsert, WriteOptions)}. */
  public CompletableFuture<WriteResult> insert(
      String collection, Upsert record, WriteOptions options) {
    return send(() -> {
      Map<String, @Nullable Object> body = new LinkedHashMap<>();
      body.put("collection", Checks.collection(collection));
      if (!record.id().isEmpty()) {
        Checks.recordId(record.id(), "id");
      }
      body.putAll(record.body());
      body.putAll(options.fields());
      return write(RestRequest.of("POST", "/v1/vectors").json(body), options, WriteResult::of);
    });
  }

  /** See {@link Operations#upsert(String, Iterable)}. */
  public CompletableFuture<BatchResult> upsert(
      String collection, Iterable<? extends Upsert> records) {
    return upsert(collection, records, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#upsert(String, Iterable, WriteOptions)}. */
  public CompletableFuture<BatchResult> upsert(
      String collection, Iterable<? extends Upsert> records, WriteOptions options) {
    String requestId = options.idOrNew();
    AtomicInteger written = new AtomicInteger();
    AtomicInteger sent = new AtomicInteger();
    Function<List<byte[]>, CompletableFuture<BatchResult>> write =
        some -> {
          String id = RecordParts.requestId(requestId, sent.incrementAndGet());
          return batch(collection, some, written.get(), options.requestId(id))
              .thenApply(result -> {
                written.addAndGet(some.size());
                return result;
              });
        };
    PassageLookup lookup = new PassageLookup(this, collection);
    return later(() ->
            InOrder.run(
                new RecordParts(records, limits),
                part ->
                    part.requests(lookup).thenCompose(all -> InOrder.run(all.iterator(), write))))
        .handle((results, failure) -> {
          if (failure != null) {
            throw Failure.ofPart(failure, written.get(), written.get(), requestId);
          }
          return BatchResult.joined(results.stream().flatMap(List::stream).toList(), requestId);
        });
  }

  /** One request, whose records follow {@code before} others. */
  CompletableFuture<BatchResult> batch(
      String collection, List<byte[]> records, long before, WriteOptions options) {
    return send(() -> {
      RestRequest request =
          RestRequest.of("POST", path(collection) + "/vectors")
              .json(RecordParts.body(records, options.fields()))
              .requestId(options.idOrNew());
      return new Call<>(
          request,
          Call.Kind.WRITE,
          Consistency.DEFAULT,
          BatchResult::of,
          result -> !result.undecided().isEmpty(),
          before);
    });
  }

  /** See {@link Operations#upload(String, Stream, UploadOptions)}. */
  public CompletableFuture<UploadReport> upload(
      String collection, Stream<? extends Upsert> records, UploadOptions options) {
    return later(() ->
        CompletableFuture.supplyAsync(
            () -> Uploader.run(this, collection, records, options), connection.threads()));
  }

  /** See {@link Operations#upload(String, Flow.Publisher, UploadOptions)}. */
  public CompletableFuture<UploadReport> upload(
      String collection, Flow.Publisher<? extends Upsert> records, UploadOptions options) {
    return later(() ->
        CompletableFuture.supplyAsync(
            () -> Uploader.run(this, collection, BlockingSubscriber.stream(records), options),
            connection.threads()));
  }

  /** See {@link Operations#patch(String, Patch)}. */
  public CompletableFuture<WriteResult> patch(String collection, Patch patch) {
    return patch(collection, patch, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#patch(String, Patch, WriteOptions)}. */
  public CompletableFuture<WriteResult> patch(
      String collection, Patch patch, WriteOptions options) {
    return send(() -> {
      Map<String, @Nullable Object> parameters = new LinkedHashMap<>(patch.parameters());
      parameters.putAll(options.fields());
      return write(
          record(RecordCall.PATCH, collection, patch.id(), parameters), options, WriteResult::of);
    });
  }

  /** See {@link Operations#patchMatching(String, Filter, Map)}. */
  public CompletableFuture<PatchResult> patchMatching(
      String collection, Filter filter, Map<String, ? extends @Nullable Object> metadata) {
    return patchMatching(collection, filter, metadata, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#patchMatching(String, Filter, Map, WriteOptions)}. */
  public CompletableFuture<PatchResult> patchMatching(
      String collection,
      Filter filter,
      Map<String, ? extends @Nullable Object> metadata,
      WriteOptions options) {
    return send(() -> {
      Map<String, Object> body = new LinkedHashMap<>(options.fields());
      body.put("filters", filter);
      body.put("metadata", metadata);
      return write(
          post(collection, "/vectors/patch", body, Consistency.DEFAULT), options, PatchResult::of);
    });
  }

  /** See {@link Operations#delete(String, String)}. */
  public CompletableFuture<WriteResult> delete(String collection, String id) {
    return delete(collection, id, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#delete(String, String, WriteOptions)}. */
  public CompletableFuture<WriteResult> delete(String collection, String id, WriteOptions options) {
    return send(() ->
        write(
            record(RecordCall.DELETE, collection, id, options.fields()), options, WriteResult::of));
  }

  /** See {@link Operations#deleteIfVersion(String, String, long)}. */
  public CompletableFuture<WriteResult> deleteIfVersion(
      String collection, String id, long version) {
    return deleteIfVersion(collection, id, version, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#deleteIfVersion(String, String, long, WriteOptions)}. */
  public CompletableFuture<WriteResult> deleteIfVersion(
      String collection, String id, long version, WriteOptions options) {
    return send(() -> {
      Map<String, Object> parameters = new LinkedHashMap<>(options.fields());
      parameters.put("if_version", Long.toString(version));
      return write(record(RecordCall.DELETE, collection, id, parameters), options, WriteResult::of);
    });
  }

  /** See {@link Operations#deleteMany(String, Collection)}. */
  public CompletableFuture<DeleteResult> deleteMany(String collection, Collection<String> ids) {
    return deleteMany(collection, ids, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#deleteMany(String, Collection, WriteOptions)}. */
  public CompletableFuture<DeleteResult> deleteMany(
      String collection, Collection<String> ids, WriteOptions options) {
    String requestId = options.idOrNew();
    AtomicInteger number = new AtomicInteger();
    AtomicInteger deleted = new AtomicInteger();
    return later(() ->
            InOrder.run(
                parts(ids).iterator(),
                part -> {
                  int n = number.incrementAndGet();
                  String id = n == 1 ? requestId : requestId + "-" + n;
                  return deleteIds(collection, part, options.requestId(id))
                      .thenApply(result -> {
                        deleted.addAndGet(part.size());
                        return result;
                      });
                }))
        .handle((results, failure) -> {
          if (failure != null) {
            throw Failure.ofPart(failure, 0, deleted.get(), "deleted", requestId);
          }
          return DeleteResult.joined(results);
        });
  }

  /** See {@link Operations#deleteMatching(String, Filter)}. */
  public CompletableFuture<DeleteResult> deleteMatching(String collection, Filter filter) {
    return deleteMatching(collection, filter, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#deleteMatching(String, Filter, WriteOptions)}. */
  public CompletableFuture<DeleteResult> deleteMatching(
      String collection, Filter filter, WriteOptions options) {
    return send(() ->
        write(deletion(collection, Map.of("filters", filter), options), options, DeleteResult::of));
  }

  /** One request. The answer to ids has the status 200 even if a shard has not answered. */
  private CompletableFuture<DeleteResult> deleteIds(
      String collection, List<String> ids, WriteOptions options) {
    return send(() ->
            new Call<Answer>(
                deletion(collection, Map.of("ids", ids), options).requestId(options.idOrNew()),
                Call.Kind.WRITE,
                Consistency.DEFAULT,
                answer -> answer,
                answer -> !DeleteResult.undecided(answer).isEmpty()))
        .thenApply(DeleteResult::ofIds);
  }

  private static RestRequest deletion(
      String collection, Map<String, ?> what, WriteOptions options) {
    Map<String, Object> body = new LinkedHashMap<>(what);
    body.putAll(options.fields());
    return post(collection, "/vectors/delete", body, Consistency.DEFAULT);
  }

  /** See {@link Operations#write(String, WriteBatch)}. */
  public CompletableFuture<WriteBatchResult> write(String collection, WriteBatch batch) {
    return write(collection, batch, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#write(String, WriteBatch, WriteOptions)}. */
  public CompletableFuture<WriteBatchResult> write(
      String collection, WriteBatch batch, WriteOptions options) {
    return send(() -> {
      Map<String, Object> body = new LinkedHashMap<>(options.fields());
      body.put("operations", batch.operations());
      return write(
          post(collection, "/vectors/batch", body, Consistency.DEFAULT),
          options,
          WriteBatchResult::of);
    });
  }

  /** See {@link Operations#transact(Transaction)}. */
  public CompletableFuture<BatchResult> transact(Transaction transaction) {
    return transact(transaction, WriteOptions.DEFAULT);
  }

  /** See {@link Operations#transact(Transaction, WriteOptions)}. */
  public CompletableFuture<BatchResult> transact(Transaction transaction, WriteOptions options) {
    return send(() -> {
      Map<String, Object> body = new LinkedHashMap<>();
      body.put("operations", transaction.operations());
      body.putAll(options.fields());
      return write(RestRequest.of("POST", "/v1/transactions").json(body), options, BatchResult::of);
    });
  }

  // --- collections, keys and the cluster ---

  private CompletableFuture<CollectionInfo> change(
      String method, String name, CollectionSpec spec) {
    return send(() ->
        Call.of(
            Call.Kind.WRITE,
            RestRequest.of(method, path(name)).json(spec.body()),
            answer -> CollectionInfo.of(answer.body())));
  }

  /** See {@link Operations#createCollection}. */
  public CompletableFuture<CollectionInfo> createCollection(String name, CollectionSpec spec) {
    if (!spec.getsPassages()) {
      return change("PUT", name, spec);
    }
    CompletableFuture<CollectionInfo> first = change("PUT", name, spec.passages(true));
    // The default fails no call: the collection may exist without, or the server be older.
    CompletableFuture<CollectionInfo> created =
        first.exceptionallyCompose(e ->
            e instanceof ConflictException || e instanceof InvalidArgumentException
                ? change("PUT", name, spec)
                : CompletableFuture.failedFuture(e));
    var unused = created.whenComplete((info, failure) -> first.cancel(true));
    return created;
  }

  /** See {@link Operations#prepareEmbedding}. */
  public CompletableFuture<CollectionInfo> prepareEmbedding(String name, CollectionSpec model) {
    return collection(name)
        .thenCompose(present -> alterCollection(name, model.asStandbyOf(present)));
  }

  /** See {@link Operations#switchEmbedding}. */
  public CompletableFuture<CollectionInfo> switchEmbedding(String name) {
    return collection(name)
        .thenCompose(present -> {
          if (present.standby().isEmpty()) {
            throw Failure.invalid(
                "name", "collection " + name + " has no standby embedding: prepare one first");
          }
          return alterCollection(
              name, CollectionSpec.ofTexts(Fields.object(present.details(), "standby_embedding")));
        });
  }

  /** See {@link Operations#dropStandby}. */
  public CompletableFuture<CollectionInfo> dropStandby(String name) {
    return alterCollection(name, CollectionSpec.withoutStandby());
  }

  /** See {@link Operations#alterCollection}. */
  public CompletableFuture<CollectionInfo> alterCollection(String name, CollectionSpec changes) {
    return change("PATCH", name, changes);
  }

  /** See {@link Operations#swapCollections}. */
  public CompletableFuture<Void> swapCollections(String first, String second) {
    return send(() ->
            Call.of(
                Call.Kind.WRITE,
                RestRequest.of("POST", "/v1/collections/swap")
                    .json(Map.of("a", Checks.collection(first), "b", Checks.collection(second))),
                answer -> answer))
        .thenApply(answer -> null);
  }

  /** See {@link Operations#setAlias}. */
  public CompletableFuture<Void> setAlias(String alias, String collection) {
    return changeAliases(Map.of(alias, collection), List.of());
  }

  /** See {@link Operations#removeAlias}. */
  public CompletableFuture<Void> removeAlias(String alias) {
    return changeAliases(Map.of(), List.of(alias));
  }

  /** See {@link Operations#changeAliases}. */
  public CompletableFuture<Void> changeAliases(Map<String, String> set, Collection<String> remove) {
    return send(() -> Aliases.change(set, remove)).thenApply(answer -> null);
  }

  /** See {@link Operations#whoami}. */
  public CompletableFuture<Caller> whoami() {
    return info("/v1/whoami", Caller::of);
  }

  /** See {@link Operations#checkAccess}. */
  public CompletableFuture<AccessDecision> checkAccess(AccessCheck question) {
    return send(question::call);
  }

  /** See {@link Operations#aliases}. */
  public CompletableFuture<Map<String, String>> aliases() {
    return info(Aliases.PATH, Aliases::of);
  }

  /** See {@link Operations#tenants}. */
  public CompletableFuture<Map<String, Long>> tenants(String collection) {
    return tenants(collection, "", new LinkedHashMap<>());
  }

  private CompletableFuture<Map<String, Long>> tenants(
      String collection, String cursor, Map<String, Long> all) {
    return send(() -> TenantPage.after(cursor, path(collection)))
        .thenCompose(page -> {
          all.putAll(page.records());
          return page.cursor().isEmpty()
              ? CompletableFuture.completedFuture(Collections.unmodifiableMap(all))
              : tenants(collection, page.cursor(), all);
        });
  }

  /** See {@link Operations#deleteTenant}. */
  public CompletableFuture<DeleteResult> deleteTenant(String collection, String name) {
    return send(() ->
        Call.of(
            Call.Kind.WRITE,
            RestRequest.of(
                "DELETE", path(collection) + "/tenants/" + RestRequest.encode(Checks.tenant(name))),
            DeleteResult::of));
  }

  /** See {@link Operations#erase}. */
  public CompletableFuture<Erasure> erase(String collection, EraseSpec what) {
    return send(() -> what.call(collection, tenant));
  }

  /** See {@link Operations#erasure}. */
  public CompletableFuture<Erasure> erasure(String id) {
    return info(Erasure.PATH + "/" + RestRequest.encode(id), answer -> Erasure.of(answer.body()));
  }

  /** See {@link Operations#verifyErasure}. */
  public CompletableFuture<Erasure> verifyErasure(String id) {
    return info(
        Erasure.PATH + "/" + RestRequest.encode(id) + "/verify",
        answer -> Erasure.of(answer.body()));
  }

  /** See {@link Operations#compactCollection}. */
  public CompletableFuture<Void> compactCollection(String name) {
    return send(() ->
            Call.of(
                Call.Kind.WRITE, RestRequest.of("POST", path(name) + "/compact"), answer -> answer))
        .thenApply(answer -> null);
  }

  /** See {@link Operations#dropCollection}. */
  public CompletableFuture<Void> dropCollection(String name) {
    return send(
            () -> Call.of(Call.Kind.WRITE, RestRequest.of("DELETE", path(name)), answer -> answer))
        .thenApply(answer -> null);
  }

  private <T> CompletableFuture<T> info(String path, Function<Answer, T> parse) {
    return send(() -> Call.of(Call.Kind.INFO, RestRequest.of("GET", path), parse));
  }

  /** See {@link Operations#collection}. */
  public CompletableFuture<CollectionInfo> collection(String name) {
    return later(() -> info(path(name), answer -> CollectionInfo.of(answer.body())));
  }

  /** See {@link Operations#collections}. */
  public CompletableFuture<List<CollectionInfo>> collections() {
    return info("/v1/collections", answer -> answer.list("collections", CollectionInfo::of));
  }

  /** See {@link Operations#access}. */
  public AsyncAccessOperations access() {
    return new AsyncAccessOperations(this);
  }

  /** See {@link Operations#createKey}. */
  public CompletableFuture<ApiKey> createKey(String name, Collection<String> grants) {
    return send(() ->
        Call.of(
            Call.Kind.WRITE,
            RestRequest.of("POST", "/v1/keys")
                .json(Map.of("name", name, "grants", List.copyOf(grants))),
            answer -> ApiKey.of(answer.body())));
  }

  /** See {@link Operations#keys}. */
  public CompletableFuture<List<ApiKey>> keys() {
    return info("/v1/keys", answer -> answer.list("keys", ApiKey::of));
  }

  /** See {@link Operations#revokeKey}. */
  public CompletableFuture<Void> revokeKey(String id) {
    return send(() ->
            Call.of(
                Call.Kind.WRITE,
                RestRequest.of("DELETE", "/v1/keys/" + RestRequest.encode(id)),
                answer -> answer))
        .thenApply(answer -> null);
  }

  /** See {@link Operations#createSnapshot(String)}. */
  public CompletableFuture<Snapshot> createSnapshot(String name) {
    return createSnapshot(Map.of("name", name));
  }

  /** See {@link Operations#createSnapshot(String, Duration)}. */
  public CompletableFuture<Snapshot> createSnapshot(String name, Duration keep) {
    return createSnapshot(Map.of("name", name, "keep_s", keep.toSeconds()));
  }

  private CompletableFuture<Snapshot> createSnapshot(Map<String, Object> body) {
    return send(() ->
        Call.of(
            Call.Kind.WRITE,
            RestRequest.of("POST", "/v1/snapshots").json(body),
            answer -> Snapshot.of(answer.body())));
  }

  /** See {@link Operations#snapshots}. */
  public CompletableFuture<List<Snapshot>> snapshots() {
    return info("/v1/snapshots", answer -> answer.list("snapshots", Snapshot::of));
  }

  /** See {@link Operations#deleteSnapshot}. */
  public CompletableFuture<Void> deleteSnapshot(String name) {
    return send(() ->
            Call.of(
                Call.Kind.WRITE,
                RestRequest.of("DELETE", "/v1/snapshots/" + RestRequest.encode(name)),
                answer -> answer))
        .thenApply(answer -> null);
  }

  /** See {@link Operations#archive}. */
  public CompletableFuture<Map<String, @Nullable Object>> archive() {
    return info("/v1/archive", answer -> Json.map(answer.body()));
  }

  /** See {@link Operations#operation}. */
  public CompletableFuture<Map<String, @Nullable Object>> operation(String requestId) {
    return send(() ->
        Call.of(
            Call.Kind.INFO,
            RestRequest.of("POST", "/v1/operations/get")
                .json(Map.of("request_id", Checks.requestId(requestId))),
            answer -> Json.map(answer.body())));
  }

  /** See {@link Operations#audit}. */
  public CompletableFuture<AuditPage> audit(AuditQuery query) {
    return send(() -> Call.of(Call.Kind.INFO, query.request("/v1/audit"), AuditPage::of));
  }

  /** See {@link Operations#cluster}. */
  public CompletableFuture<Map<String, @Nullable Object>> cluster() {
    return info("/v1/cluster", answer -> Json.map(answer.body()));
  }

  /** See {@link Operations#call}. */
  public CompletableFuture<RestResponse> call(RestRequest request) {
    return send(() -> Call.of(Call.Kind.RAW, request, Answer::response));
  }
}
