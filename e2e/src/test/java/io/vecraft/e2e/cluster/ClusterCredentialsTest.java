package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalCluster.Signal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, sessions and keys of one gateway hold at the next, also after that was killed. */
@Tag("last_tier")
@Tag("etcd")
class ClusterCredentialsTest {
  private static final String ANA = "/v1/identities/ana";
  private static final String PASSWORD = "'password':'correct horse battery'";

  @TempDir Path directory;

  @Test
  void credentialsBeginAtOnceAndEndAtEveryGateway() throws IOException {
    new ClusterSetup()
        .gateways(2)
        .run(
            directory,
            cluster -> {
              try (Rest first = ClusterCalls.connect(cluster)) {
                live(cluster, first);
              }
            });
  }

  private static void live(LocalCluster cluster, Rest first) throws IOException {
    var second = URI.create(cluster.endpoints().getLast());
    send(first, "PUT", ANA, "{'kind':'user','grants':['read']," + PASSWORD + "}");
    JsonNode login = send(first, "POST", "/v1/sessions", "{'name':'ana'," + PASSWORD + "}");
    String session = login.path("token").asText();
    assertThat(status(second, session)).isEqualTo(200);

    String code =
        "{'code':'%s'}".formatted(send(first, "POST", "/v1/codes", "{}").path("code").asText());
    try (var other = new Rest(second, Optional.empty())) {
      String token = send(other, "POST", "/v1/codes/redeem", code).path("token").asText();
      assertThat(status(URI.create(cluster.endpoints().getFirst()), token)).isEqualTo(200);
    }
    assertThat(first.send("POST", "/v1/codes/redeem", "again", code.replace('\'', '"')).status())
        .isEqualTo(401);

    JsonNode key = send(first, "POST", "/v1/keys", "{'name':'k','grants':['read'],'owner':'ana'}");
    assertThat(status(second, key.path("key").asText())).isEqualTo(200);
    String rotate = "/v1/keys/" + key.path("id").asText() + "/rotate";
    String rotated = send(first, "POST", rotate, "{'overlap_s':0}").path("key").asText();
    assertThat(status(second, rotated)).isEqualTo(200);
    assertThat(status(second, key.path("key").asText())).isEqualTo(401);

    String gateway = SmallCluster.processes(cluster, "gateway").getLast().name();
    cluster.signal(gateway, Signal.KILL);
    cluster.start(gateway);
    cluster.awaitReady(gateway, SmallCluster.PATIENCE);
    assertThat(status(second, session)).isEqualTo(200);

    send(first, "DELETE", "/v1/tokens/" + login.path("id").asText(), "");
    await().atMost(SmallCluster.PATIENCE).until(() -> status(second, session) == 401);
    send(first, "PUT", ANA, "{'disabled':true}");
    await().atMost(SmallCluster.PATIENCE).until(() -> status(second, rotated) == 401);
  }

  private static JsonNode send(Rest rest, String method, String path, String body) {
    return ClusterCalls.send(rest, method, path, body.replace('\'', '"'));
  }

  private static int status(URI gateway, String credential) throws IOException {
    try (var rest = new Rest(gateway, Optional.of(credential))) {
      return rest.get("/v1/whoami").status();
    }
  }
}
