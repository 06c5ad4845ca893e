package io.vecraft.journal.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.net.FreePorts;
import io.vecraft.hooks.VanishingProxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link EtcdMetaStore} leaves a member that cannot serve it. */
@Tag("etcd")
@Tag("ci_tier")
class EtcdFailoverTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final byte[] VALUE = {1};
  @TempDir static Path shared;
  private static EtcdProcess healthy;

  @BeforeAll
  static void start() throws Exception {
    healthy = EtcdProcess.start(shared);
  }

  @AfterAll
  static void stop() throws Exception {
    healthy.close();
  }

  private static int port(EtcdProcess etcd) {
    return etcd.endpoint("http").getPort();
  }

  private static MetaStore open(Duration timeout, int... ports) {
    List<URI> endpoints =
        IntStream.of(ports).mapToObj(port -> URI.create("http://127.0.0.1:" + port)).toList();
    return EtcdMetaStore.open(
        new EtcdSettings(endpoints, "/", Optional.empty(), Optional.empty(), timeout));
  }

  @Test
  void aLeaseIsRenewedInOneCallAfterItsMemberHasVanished() throws Exception {
    try (var name = new VanishingProxy(port(healthy));
        var store = open(PATIENCE, name.port());
        var mirror = MetaMirror.start(store, "watched/", Duration.ofHours(1), _ -> {})) {
      MetaStore.Lease lease = store.grant(Duration.ofHours(1));
      await().atMost(PATIENCE).until(() -> mirror.entries().isPresent());

      name.vanish();

      assertThat(lease.keepAlive()).isTrue();
      store.put("watched/key", VALUE);
      await().atMost(PATIENCE).until(() -> !mirror.entries().orElseThrow().isEmpty());
    }
  }

  @Test
  void aTransactionWithAnUnknownOutcomeIsNotRepeated() throws Exception {
    try (var name = new VanishingProxy(port(healthy));
        var store = open(Duration.ofSeconds(2), name.port())) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> store.get("lost").isEmpty());

      name.vanish();

      assertThatThrownBy(() -> store.put("lost", VALUE)).isInstanceOf(MetaStoreException.class);
      await().atMost(PATIENCE).ignoreExceptions().until(store::revision, revision -> revision > 0);
      try (var direct = open(PATIENCE, port(healthy))) {
        assertThat(direct.get("lost")).isEmpty();
      }
    }
  }

  @Test
  void aTransactionPassesOverAMemberThatIsDown() {
    try (var store = open(PATIENCE, FreePorts.next(), port(healthy))) {
      store.put("passed", VALUE);
      assertThat(store.get("passed")).isPresent();
    }
  }

  /** One address stands for all members, as a Service of Kubernetes does. */
  @Test
  void aMemberThatHasLostItsPeersIsLeft(@TempDir Path own) throws Exception {
    try (var alone = EtcdProcess.start(own);
        var service = new VanishingProxy(port(alone));
        var store = open(PATIENCE, service.port());
        var direct = open(PATIENCE, port(healthy))) {
      direct.put("elsewhere", VALUE);
      assertThat(store.get("elsewhere")).isEmpty();
      service.forwardTo(port(healthy));

      alone.loseQuorum();

      assertThat(store.get("elsewhere")).isPresent();
    }
  }
}
