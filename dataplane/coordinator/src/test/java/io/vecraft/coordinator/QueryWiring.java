package io.vecraft.coordinator;

import com.google.common.reflect.Reflection;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.coordinator.read.QueryConfig;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.rpc.GrpcQueryService;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import io.vecraft.storage.rpc.GrpcStorageService;
import io.vecraft.storage.rpc.RemoteStorageNode;
import io.vecraft.storage.rpc.RemoteStorageSettings;
import io.vecraft.storage.rpc.StorageRpcSettings;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;

/** Further ways to query the nodes of a {@link RealCluster}, none with a result cache. */
public final class QueryWiring implements AutoCloseable {
  private final RealCluster cluster;
  private final InternalChannels channels = new InternalChannels(Optional.empty());
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  public QueryWiring(RealCluster cluster) {
    this.cluster = cluster;
  }

  /** A coordinator that knows only these nodes. */
  public QueryProcessor over(List<? extends StorageNodeView> nodes) {
    var access =
        new ClusterAccess(cluster.journal, cluster.clock, cluster.access.catalogs(), () -> nodes);
    var coordinator = new QueryCoordinator(new QueryConfig(0, Duration.ofMinutes(1), 1), access);
    open.push(coordinator);
    return coordinator;
  }

  /** The node behind a socket, without the methods of those names. */
  public StorageNodeView remote(StorageNodeView node, String... lacking) {
    var service = new GrpcStorageService(node, StorageRpcSettings.defaults());
    Channel channel = serve(service, lacking);
    open.push(service);
    var remote =
        new RemoteStorageNode(
            node.name(), NodePool.SHARED, channel, RemoteStorageSettings.defaults());
    open.push(remote);
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(2))
        .until(() -> remote.serving() && remote.readers().size() == node.readers().size());
    return remote;
  }

  /** The processor behind a socket, without the methods of those names. */
  public QueryProcessor remote(QueryProcessor processor, String... lacking) {
    List<Channel> processes = List.of(serve(new GrpcQueryService(processor), lacking));
    var remote =
        new RemoteQueryProcessor(
            () -> processes, cluster.access.catalogs(), Duration.ofSeconds(30));
    open.push(remote);
    return remote;
  }

  private Channel serve(BindableService service, String... lacking) {
    ServerServiceDefinition whole = service.bindService();
    var served = ServerServiceDefinition.builder(whole.getServiceDescriptor().getName());
    whole.getMethods().stream()
        .filter(
            method -> !List.of(lacking).contains(method.getMethodDescriptor().getBareMethodName()))
        .forEach(served::addMethod);
    BindableService bound = served::build;
    InternalServer server =
        InternalServer.start(new HostAndPort("127.0.0.1", 0), Optional.empty(), List.of(bound));
    open.push(server);
    return channels.to(new HostAndPort("127.0.0.1", server.port()));
  }

  /** The node, whose replicas show each round to the observer first. It may throw. */
  public static StorageNodeView observed(
      StorageNodeView node, BiConsumer<ShardReader, ShardTasks> observer) {
    Map<ShardId, ShardReader> readers = new HashMap<>();
    node.readers().forEach(reader -> readers.put(reader.shard(), observed(reader, observer)));
    return proxy(
        StorageNodeView.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "reader" -> Optional.ofNullable(readers.get((ShardId) arguments[0]));
              case "readers" -> List.copyOf(readers.values());
              default -> call(node, method, arguments);
            });
  }

  private static ShardReader observed(
      ShardReader reader, BiConsumer<ShardReader, ShardTasks> observer) {
    return proxy(
        ShardReader.class,
        (self, method, arguments) -> {
          if (method.getName().equals("run")) {
            observer.accept(reader, (ShardTasks) arguments[0]);
          }
          return switch (method.getName()) {
            case "within" -> self;
            case "equals" -> self == arguments[0];
            default -> call(reader, method, arguments);
          };
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return Reflection.newProxy(type, handler);
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable part : open) {
      part.close();
    }
    channels.close();
  }
}
