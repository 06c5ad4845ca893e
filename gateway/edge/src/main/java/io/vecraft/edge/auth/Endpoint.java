package io.vecraft.edge.auth;

import static io.vecraft.edge.auth.Action.ADMIN;
import static io.vecraft.edge.auth.Action.READ;
import static io.vecraft.edge.auth.Action.WRITE;
import static io.vecraft.edge.auth.Scope.CLUSTER;
import static io.vecraft.edge.auth.Scope.COLLECTION;
import static io.vecraft.edge.auth.Scope.COLLECTIONS;
import static io.vecraft.edge.auth.Scope.COLLECTION_OR_CLUSTER;
import static io.vecraft.edge.auth.Scope.PUBLIC;
import static io.vecraft.edge.auth.Scope.VISIBLE;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The table of access: every call of the API with the action and the scope that it needs, and its
 * gRPC methods. A REST route names its row; a gRPC method that no row names is refused. {@link
 * Permit} enforces the row.
 */
public enum Endpoint {
  SEARCH(
      READ,
      COLLECTION,
      "vecraft.v1.VectorSearchService/Search",
      "vecraft.v1.VectorSearchService/SearchMany",
      "vecraft.v1.QueryService/Query",
      "vecraft.v1.QueryService/Analyze"),
  GET_RECORDS(READ, COLLECTION, "vecraft.v1.RecordService/Get"),
  SCROLL(READ, COLLECTION, "vecraft.v1.RecordService/Scroll"),
  COUNT(READ, COLLECTION, "vecraft.v1.RecordService/Count"),
  HISTORY(READ, COLLECTION, "vecraft.v1.LineageService/History"),
  UPSERT(WRITE, COLLECTION, "vecraft.v1.RecordService/Insert", "vecraft.v1.RecordService/Upsert"),
  PATCH_RECORD(
      WRITE, COLLECTION, "vecraft.v1.RecordService/Patch", "vecraft.v1.RecordService/PatchMany"),
  DELETE_RECORDS(
      WRITE, COLLECTION, "vecraft.v1.RecordService/Delete", "vecraft.v1.RecordService/DeleteMany"),
  TRANSACTION(WRITE, COLLECTIONS, "vecraft.v1.TransactionService/Commit"),

  LIST_COLLECTIONS(READ, VISIBLE, "vecraft.v1.CollectionService/ListCollections"),
  GET_COLLECTION(READ, COLLECTION, "vecraft.v1.CollectionService/GetCollection"),
  CHECKSUMS(READ, COLLECTION),
  CREATE_COLLECTION(ADMIN, COLLECTION, "vecraft.v1.CollectionService/CreateCollection"),
  ALTER_COLLECTION(ADMIN, COLLECTION, "vecraft.v1.CollectionService/AlterCollection"),
  DROP_COLLECTION(ADMIN, COLLECTION, "vecraft.v1.CollectionService/DropCollection"),
  COMPACT_COLLECTION(ADMIN, COLLECTION, "vecraft.v1.CollectionService/CompactCollection"),
  SWAP_COLLECTIONS(ADMIN, COLLECTIONS, "vecraft.v1.CollectionService/SwapCollections"),
  CHANGE_ALIASES(ADMIN, COLLECTIONS, "vecraft.v1.CollectionService/ChangeAliases"),
  LIST_ALIASES(READ, VISIBLE, "vecraft.v1.CollectionService/ListAliases"),
  WATCH_CATALOG(READ, CLUSTER, "vecraft.v1.MetaService/WatchCatalog"),

  GET_OPERATION(READ, VISIBLE, "vecraft.v1.LineageService/GetOperation"),
  TAIL(READ, COLLECTION_OR_CLUSTER, "vecraft.v1.LineageService/Tail"),
  LIST_PARTITIONS(READ, CLUSTER, "vecraft.v1.LineageService/ListPartitions"),
  READ_PARTITION(READ, CLUSTER, "vecraft.v1.LineageService/ReadPartition"),
  GROW_JOURNAL(ADMIN, CLUSTER),
  PLACE_PARTITION(ADMIN, CLUSTER),

  GET_CLUSTER(
      READ, CLUSTER, "vecraft.v1.MetaService/GetCluster", "vecraft.v1.MetaService/WatchCluster"),
  MOVE_SHARD(ADMIN, CLUSTER),
  DRAIN_NODE(ADMIN, CLUSTER),
  KEEP_NODE(ADMIN, CLUSTER),

  CREATE_KEY(ADMIN, CLUSTER, "vecraft.v1.MetaService/CreateKey"),
  LIST_KEYS(ADMIN, CLUSTER, "vecraft.v1.MetaService/ListKeys"),
  REVOKE_KEY(ADMIN, CLUSTER, "vecraft.v1.MetaService/RevokeKey"),

  GET_ARCHIVE(ADMIN, CLUSTER, "vecraft.v1.ArchiveService/GetArchive"),
  CREATE_SNAPSHOT(ADMIN, CLUSTER, "vecraft.v1.ArchiveService/CreateSnapshot"),
  GET_SNAPSHOT(ADMIN, CLUSTER, "vecraft.v1.ArchiveService/GetSnapshot"),
  LIST_SNAPSHOTS(ADMIN, CLUSTER, "vecraft.v1.ArchiveService/ListSnapshots"),
  DELETE_SNAPSHOT(ADMIN, CLUSTER, "vecraft.v1.ArchiveService/DeleteSnapshot"),

  HEALTH(READ, PUBLIC, "grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch"),
  METRICS(READ, PUBLIC),
  API_DESCRIPTION(READ, PUBLIC, "grpc.reflection.v1.ServerReflection/ServerReflectionInfo");

  private static final Map<String, Endpoint> BY_GRPC_METHOD =
      Arrays.stream(values())
          .flatMap(row -> row.grpcMethods.stream().map(method -> Map.entry(method, row)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final Action action;
  private final Scope scope;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
  private final List<String> grpcMethods;

  Endpoint(Action action, Scope scope, String... grpcMethods) {
    this.action = action;
    this.scope = scope;
    this.grpcMethods = List.of(grpcMethods);
  }

  /** The row of a gRPC method, by its full name; empty if the method is not declared. */
  public static Optional<Endpoint> ofGrpcMethod(String method) {
    return Optional.ofNullable(BY_GRPC_METHOD.get(method));
  }

  public Action action() {
    return action;
  }

  public Scope scope() {
    return scope;
  }

  /** Whether an alias stands for its collection; the other calls are about the names themselves. */
  boolean followsAliases() {
    return switch (this) {
      case CREATE_COLLECTION, DROP_COLLECTION, SWAP_COLLECTIONS, CHANGE_ALIASES -> false;
      default -> true;
    };
  }

  /** Whether the call may turn a text into a vector; a new row counts as one that does. */
  boolean mayEmbed() {
    return switch (this) {
      case GET_RECORDS, SCROLL, COUNT, HISTORY, DELETE_RECORDS, GET_COLLECTION, CHECKSUMS -> false;
      default -> true;
    };
  }

  /** Whether the call needs no key. */
  public boolean isPublic() {
    return scope == PUBLIC;
  }

  /** The full names of its gRPC methods. */
  public List<String> grpcMethods() {
    return grpcMethods;
  }

  /** What a caller needs, in Markdown, for the reference. */
  public String permission() {
    String grant = "`" + action.grant() + "`";
    return switch (scope) {
      case PUBLIC -> "no key";
      case CLUSTER -> grant + " on the cluster";
      case COLLECTION -> grant + " on the collection";
      case COLLECTIONS -> grant + " on each collection";
      case COLLECTION_OR_CLUSTER -> grant + " on the collection, or on the cluster without one";
      case VISIBLE -> "any key; shows what it may " + grant;
    };
  }
}
