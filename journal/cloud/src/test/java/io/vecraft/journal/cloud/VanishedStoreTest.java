package io.vecraft.journal.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.vecraft.hooks.VanishingProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci_tier")
class VanishedStoreTest {
  @Test
  void aCallIsRepeatedOnANewConnection(@TempDir Path credentials) throws Exception {
    Files.writeString(credentials.resolve("accessKeyId"), "key");
    Files.writeString(credentials.resolve("secretAccessKey"), "secret");
    var stored = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          stored.set(exchange.getRequestBody().readAllBytes().length);
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    try (var name = new VanishingProxy(server.getAddress().getPort());
        var store =
            S3Store.open(
                BucketLocation.parse("s3://bucket/place?endpoint=http://127.0.0.1:" + name.port()),
                Optional.of(credentials))) {
      store.put("object", new byte[1]);

      name.vanish();

      store.put("object", new byte[2]);
      assertThat(stored).hasValue(2);
    } finally {
      server.stop(0);
    }
  }
}
