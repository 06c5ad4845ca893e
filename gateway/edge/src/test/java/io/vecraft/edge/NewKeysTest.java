package io.vecraft.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.client.grpc.GrpcClients;
import com.linecorp.armeria.common.HttpStatus;
import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.write.WritePath;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.api.ListKeysRequest;
import io.vecraft.proto.api.MetaServiceGrpc.MetaServiceBlockingStub;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.ClusterState;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A gateway whose catalog lacks a key that was just created at another gateway. */
class NewKeysTest {
  private final Secret created = Secret.newKey();
  private final StaleCatalog catalogs = new StaleCatalog(catalog(stored(created)));
  private final GatewayServer gateway = start(catalogs);

  /** Has no keys until it is refreshed. */
  private static final class StaleCatalog implements CatalogSource {
    final AtomicInteger refreshes = new AtomicInteger();
    private final Catalog committed;
    private volatile Catalog current = catalog();

    StaleCatalog(Catalog committed) {
      this.committed = committed;
    }

    @Override
    public Catalog current() {
      return current;
    }

    @Override
    public Catalog refresh() {
      refreshes.incrementAndGet();
      current = committed;
      return committed;
    }
  }

  @AfterEach
  void close() {
    gateway.close();
  }

  @Test
  void aNewKeyWorksAtOnceOverRestAndCostsOneRefresh() {
    assertThat(listAliases(created.text())).isEqualTo(HttpStatus.OK);
    assertThat(listAliases(created.text())).isEqualTo(HttpStatus.OK);
    assertThat(catalogs.refreshes).hasValue(1);
  }

  @Test
  void aNewKeyWorksAtOnceOverGrpc() {
    MetaServiceBlockingStub meta =
        GrpcClients.builder(uri())
            .addHeader("x-api-key", created.text())
            .build(MetaServiceBlockingStub.class);
    assertThat(meta.listKeys(ListKeysRequest.getDefaultInstance()).getKeysList()).hasSize(1);
  }

  @Test
  void aKeyThatWasNeverCreatedIsRefusedAfterARefresh() {
    assertThat(listAliases(Secret.newKey().text())).isEqualTo(HttpStatus.UNAUTHORIZED);
    assertThat(catalogs.refreshes).hasValue(1);
  }

  @Test
  void aMalformedKeyIsRefusedWithoutARefresh() {
    assertThat(listAliases("vk_wrong")).isEqualTo(HttpStatus.UNAUTHORIZED);
    assertThat(catalogs.refreshes).hasValue(0);
  }

  private HttpStatus listAliases(String key) {
    return WebClient.of(uri())
        .blocking()
        .prepare()
        .get("/v1/aliases")
        .header("x-api-key", key)
        .execute()
        .status();
  }

  private String uri() {
    return "http://127.0.0.1:" + gateway.port();
  }

  private static ApiKey stored(Secret secret) {
    return ApiKey.newBuilder()
        .setId(secret.id())
        .setSha256(secret.sha256())
        .setName("new")
        .addGrants("admin")
        .build();
  }

  private static Catalog catalog(ApiKey... keys) {
    return Catalog.restore(
        new Partitions(1), 1, 1, List.of(), List.of(keys), ClusterState.getDefaultInstance());
  }

  private static GatewayServer start(CatalogSource catalogs) {
    Limits limits = Limits.defaults();
    return GatewayServer.start(
        GatewayConfig.builder().port(0).requireKeys(true).build(),
        new GatewayParts(
            unused(QueryProcessor.class),
            unused(WritePath.class),
            proxy(CollectionAdmin.class, Map.of("aliases", TreeMap::new)),
            unused(Lineage.class),
            unused(ArchiveApi.class),
            new EmbeddingProviders(limits.embeddingPolicy(List.of(), Optional.empty())),
            catalogs,
            unused(StampClock.class),
            "cluster",
            1,
            List.of(),
            List::of,
            List.of(),
            () -> null,
            new Metrics(),
            Tracing.none(),
            new AuditParts(null, AuditSettings.READ_ONLY),
            Optional.empty(),
            null,
            Idleness.inCluster(),
            Admission.ofProcess(),
            Optional.empty()),
        List.of(),
        GrpcStart.AT_FIRST_CALL);
  }

  /** A part that these lists do not call. */
  private static <T> T unused(Class<T> type) {
    return proxy(type, Map.of());
  }

  private static <T> T proxy(Class<T> type, Map<String, Supplier<Object>> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                Optional.ofNullable(methods.get(method.getName()))
                    .orElseThrow(() -> new UnsupportedOperationException(method.toString()))
                    .get()));
  }
}
